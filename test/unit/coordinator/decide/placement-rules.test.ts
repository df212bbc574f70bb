import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { place } from '../../../../coordinator/decide/assign-roles.ts';
import { carriedOut } from '../../../../coordinator/decide/foresee-roles.ts';
import { lostNodes } from '../../../../coordinator/decide/lost-nodes.ts';
import { type PlaceInput, placeableRoles } from '../../../../coordinator/decide/place-input.ts';
import type { Hardware } from '../../../../roles/model/hardware.ts';
import { measures, syncDetails } from '../../../../roles/model/needs.ts';
import type { NodeView } from '../../../../roles/model/view.ts';
import { settle, withNodes } from '../../../support/sketched-clusters.ts';
import { failuresIn, nodeOf, ready, viewOf } from '../../../support/sketches.ts';

type Role = NodeView['roles'][number];

const roleNames = placeableRoles.map(({ role }) => role);
const counts = { db: { nodes: 3 }, cache: { nodes: 2 }, storage: { nodes: 3 } };
const wantedNodes: Readonly<Record<Role, number>> = { db: 3, cache: 2, storage: 3, balancer: 2, web: 20 };

/** The powers of two by which a machine differs from a very small one. */
const size = fc.record({
  cores: fc.nat(5),
  memoryMiB: fc.nat(7),
  diskMiB: fc.nat(9),
  syncMs: fc.nat(6),
  networkMbit: fc.nat(7),
});
type Size = typeof size extends fc.Arbitrary<infer Value> ? Value : never;

function hardwareOf({ cores, memoryMiB, diskMiB, networkMbit }: Size): Partial<Hardware> {
  const sizeMiB = 8_192 * 2 ** diskMiB;
  return {
    cores: 2 ** cores,
    memoryMiB: 512 * 2 ** memoryMiB,
    disk: { kind: 'ssd', sizeMiB, freeMiB: sizeMiB },
    networkMbit: 100 * 2 ** networkMbit,
  };
}

function machineOf(ordinal: number, machine: Size, roles: readonly Role[]): NodeView {
  return nodeOf({
    ordinal,
    roles: [...roles],
    hardware: hardwareOf(machine),
    details: { node: syncDetails(32 / 2 ** machine.syncMs) },
    health: Object.fromEntries(roleNames.map((role) => [role, ready])),
  });
}

const sketch = fc.record({
  machine: size,
  roles: fc.subarray(roleNames),
  rack: fc.option(fc.constantFrom('rack1', 'rack2', 'rack3'), { nil: undefined }),
  wish: fc.constantFrom(undefined, undefined, undefined, 'set' as const, 'forbid' as const),
  wishedRole: fc.constantFrom(...roleNames),
});
type Sketch = typeof sketch extends fc.Arbitrary<infer Value> ? Value : never;

function clusterOf(sketches: readonly Sketch[]): PlaceInput {
  const nodes = sketches.map(({ machine, roles }, index) => machineOf(index + 1, machine, roles));
  const byNode = <Value>(value: (one: Sketch) => Value | undefined): Record<string, Value> =>
    Object.fromEntries(
      sketches.flatMap((one, index) => {
        const [id, found] = [nodes[index]?.record.id, value(one)];
        return id === undefined || found === undefined ? [] : [[id, found]];
      }),
    );
  const view = { ...viewOf({ ordinal: 1 }), nodes, settings: counts };
  return {
    view,
    ...failuresIn(view),
    placeable: placeableRoles,
    assignments: {},
    wishes: byNode(({ wish, wishedRole }) => (wish === undefined ? undefined : { [wish]: [wishedRole] })),
    domains: byNode(({ rack }) => rack),
  };
}

const nodes = fc.array(sketch, { minLength: 2, maxLength: 7 });
const clusters = nodes.map(clusterOf);
/** Clusters whose nodes have no roles yet, and whose operator has no wishes. */
const freshClusters = nodes.map((all) =>
  clusterOf(all.map((one) => ({ ...one, roles: [], wish: undefined }))),
);

const having = ({ view }: PlaceInput, role: Role): readonly NodeView[] =>
  view.nodes.filter(({ roles }) => roles.includes(role));

const idsOf = (input: PlaceInput, role: Role): readonly string[] =>
  having(input, role).map(({ record }) => record.id);

test('the decisions end, and the order of the nodes does not matter', () => {
  fc.assert(
    fc.property(clusters, (input) => {
      const turned = { ...input, view: { ...input.view, nodes: input.view.nodes.toReversed() } };
      const byNode = (one: PlaceInput): object =>
        Object.fromEntries(place(one).map((placement) => [placement.node, placement]));
      expect(byNode(turned)).toEqual(byNode(input));
      expect(place(settle(input))).toEqual([]);
    }),
  );
});

test('a node never loses a role because its machine gets better', () => {
  fc.assert(
    fc.property(
      nodes,
      fc.nat(6),
      // These machines have one disk, so `diskMiB` is also the size for the files.
      fc.constantFrom(...measures.filter((measure) => measure !== 'filesMiB')),
      fc.integer({ min: 1, max: 4 }),
      (all, at, measure, more) => {
        const before = settle(clusterOf(all));
        const index = at % all.length;
        const node = before.view.nodes[index];
        const machine = all[index]?.machine;
        if (node === undefined || machine === undefined) return;
        const better = { ...machine, [measure]: machine[measure] + more };
        const upgraded = machineOf(node.record.ordinal, better, node.roles);
        const after = settle(withNodes(before, [node.record.ordinal], () => upgraded));
        expect(after.view.nodes[index]?.roles).toEqual(expect.arrayContaining([...node.roles]));
      },
    ),
  );
});

test('a better machine is still chosen for a new role', () => {
  fc.assert(
    fc.property(freshClusters, fc.constantFrom(...placeableRoles), (all, placeable) => {
      const input = { ...all, placeable: [placeable] };
      const chosen = place(input).filter(({ assignment }) => assignment.roles.includes(placeable.role));
      for (const { node: id } of chosen) {
        const better = input.view.nodes.map(
          (node): NodeView =>
            node.record.id !== id || node.facts === undefined
              ? node
              : { ...node, facts: { ...node.facts, hardware: { ...node.facts.hardware, ...best } } },
        );
        const again = place({ ...input, view: { ...input.view, nodes: better } });
        expect(
          again.filter(({ assignment }) => assignment.roles.includes(placeable.role)).map(({ node }) => node),
        ).toContain(id);
      }
    }),
  );
});
const best = hardwareOf({ cores: 5, memoryMiB: 8, diskMiB: 10, syncMs: 6, networkMbit: 8 });

test('data never moves for a better machine', () => {
  fc.assert(
    fc.property(clusters, (input) => {
      const after = settle(input);
      for (const role of ['db', 'storage', 'cache'] as const) {
        const free = having(input, role).filter(
          ({ record }) => input.wishes[record.id]?.forbid === undefined,
        );
        const ids = having(after, role).map(({ record }) => record.id);
        expect(ids).toEqual(expect.arrayContaining(free.map(({ record }) => record.id)));
      }
    }),
  );
});

test('a reboot moves no data, and leaves each role on as many nodes as before', () => {
  fc.assert(
    fc.property(freshClusters, fc.nat(6), (input, at) => {
      const before = settle(input);
      const id = before.view.nodes[at % before.view.nodes.length]?.record.id ?? '';
      const during = settle({ ...before, lost: { light: [id], data: [], together: [] } });
      const after = settle({ ...during, lost: before.lost });
      for (const role of roleNames) {
        expect(having(after, role)).toHaveLength(having(before, role).length);
        // Only a balancer moves back, and only for a real gain.
        if (role !== 'balancer') expect(idsOf(after, role)).toEqual(idsOf(during, role));
        if (role === 'db' || role === 'storage') expect(idsOf(after, role)).toEqual(idsOf(before, role));
      }
    }),
  );
});

test('whatever nodes fail together, the decisions end, and a remaining node has each role', () => {
  fc.assert(
    fc.property(freshClusters, fc.array(fc.nat(6), { minLength: 1 }), (input, silent) => {
      const isSilent = ({ record }: NodeView): boolean => silent.includes(record.ordinal);
      let now = settle(input);
      const failed = now.view.nodes.map(
        (node): NodeView => (isSilent(node) ? { ...node, verdict: 'unreachable' } : node),
      );
      const idsWhere = (wanted: boolean): string[] =>
        failed.filter((node) => isSilent(node) === wanted).map(({ record }) => record.id);
      const silence = {
        silentMs: Object.fromEntries(idsWhere(true).map((id) => [id, 9_000])),
        heard: idsWhere(false).slice(1),
      };
      now = { ...now, view: { ...now.view, self: idsWhere(false)[0] ?? '', nodes: failed } };
      for (let turn = 0; ; turn += 1) {
        expect(turn).toBeLessThan(20);
        const lost = lostNodes(now.view, {}, silence, new Date());
        const placements = place({ ...now, lost });
        if (placements.length === 0) break;
        now = carriedOut(now, placements);
      }
      for (const role of silence.heard.length === 0 ? [] : (['balancer', 'cache'] as const)) {
        expect(having(now, role).some((node) => !isSilent(node))).toBe(true);
      }
    }),
  );
});

test('wishes are carried out, or the reason says why not yet', () => {
  fc.assert(
    fc.property(clusters, (input) => {
      const after = settle(input);
      for (const { record, roles } of after.view.nodes) {
        const { set = [], forbid = [] } = input.wishes[record.id] ?? {};
        expect(roles).toEqual(expect.arrayContaining([...set]));
        for (const role of forbid.filter((one) => roles.includes(one))) {
          expect(after.assignments[record.id]?.why[role]).toMatch(/^the operator forbids it, but/);
        }
      }
    }),
  );
});

test('each role is on as many nodes, and in as many failure domains, as possible', () => {
  fc.assert(
    fc.property(freshClusters, (input) => {
      const after = settle(input);
      const domainOf = ({ record }: NodeView): string => input.domains[record.id] ?? record.id;
      const domains = new Set(input.view.nodes.map(domainOf)).size;
      for (const role of roleNames) {
        const on = having(after, role);
        const count = Math.min(wantedNodes[role], input.view.nodes.length);
        expect(on).toHaveLength(count);
        expect(new Set(on.map(domainOf)).size).toBe(Math.min(count, domains));
      }
    }),
  );
});
