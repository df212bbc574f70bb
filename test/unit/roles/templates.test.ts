import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { fieldOf } from '../../../roles/model/application.ts';
import { Facts } from '../../../roles/model/facts.ts';
import { valueOf } from '../../../roles/model/secret.ts';
import type { Step } from '../../../roles/model/step.ts';
import {
  accepted,
  changed,
  edges,
  hostileFragments,
  type Inputs,
  type Path,
  sampleInputs,
} from '../../support/template-inputs.ts';
import { allSteps } from '../../support/template-texts.ts';

/**
 * The only fields that may bring special characters into a text. test/lab/scenarios/long/templates.test.ts reads them
 * back with the real programs. Add a field there before you add it here.
 */
const freeTexts = [
  'applications.*.releases.*.htaccess.*.folder',
  'applications.*.releases.*.htaccess.*.text',
  'applications.*.releases.*.manifest.apache',
  'applications.*.releases.*.manifest.php.ini.*',
  'applications.*.releases.*.manifest.workers.*.command',
  'cache.prefixes.(key)',
  'cache.urls.(key)',
  'variables.*',
  // A file of its own, which has no directives.
  'certificates.*.chain',
  // One argument of `mount` each. No shell reads them.
  'settings.storage.external.options',
  'settings.storage.external.source',
  'settings.storage.next.options',
  'settings.storage.next.source',
];

/** The free texts that have several lines. */
const notInOneLine = /\.(apache|text|chain)$/;

/** A text in the inputs. `name` is its path with `*` for each index and each key of a record. */
interface Leaf {
  readonly name: string;
  readonly text: string;
  readonly path: Path;
  /** The value at `path` with another text. A record gets one more key, and keeps the former one. */
  replace(text: string): (value: unknown) => unknown;
}

type Schema = z.core.JSONSchema._JSONSchema;

/** The forms that a schema allows, without unions. */
function formsOf(schema: Schema | Schema[] | undefined): z.core.JSONSchema.JSONSchema[] {
  if (typeof schema !== 'object' || Array.isArray(schema)) return [];
  return (schema.anyOf ?? schema.oneOf)?.flatMap(formsOf) ?? [schema];
}

function isText(form: z.core.JSONSchema.JSONSchema): boolean {
  return form.type === 'string' && form.enum === undefined && form.const === undefined;
}

/** The names of all texts that a schema allows. */
function namesIn(schema: Schema | Schema[] | undefined, name: string): string[] {
  const namesOf = (form: ReturnType<typeof formsOf>[number]): string[] => [
    ...(isText(form) ? [name] : []),
    ...(formsOf(form.propertyNames).some(isText) ? [`${name}.(key)`] : []),
    ...[form.items, form.additionalProperties].flatMap((inner) => namesIn(inner, `${name}.*`)),
    ...Object.entries(form.properties ?? {}).flatMap(([key, inner]) => namesIn(inner, `${name}.${key}`)),
  ];
  return formsOf(schema).flatMap(namesOf);
}

const textNames = new Set(
  Object.entries(edges).flatMap(([edge, schema]) =>
    namesIn(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }), edge),
  ),
);

function leavesOf(value: unknown, path: Path, name: string): Leaf[] {
  if (typeof value === 'string') return [{ name, text: value, path, replace: (text) => () => text }];
  if (typeof value !== 'object' || value === null) return [];
  const isOpen =
    Array.isArray(value) ||
    [...textNames].some((one) => one.startsWith(`${name}.*`) || one === `${name}.(key)`);
  const ofEntry = ([key, inner]: readonly [string, unknown]): Leaf[] => [
    {
      name: `${name}.(key)`,
      text: key,
      path,
      replace: (text) => (record) => changed(record, [text], () => inner),
    },
    ...leavesOf(inner, [...path, key], `${name}.${isOpen ? '*' : key}`),
  ];
  return Object.entries(value).flatMap(ofEntry);
}

/** The inputs with each detail that a plan asks for. The schema of the facts does not name the details. */
function withAllDetails(inputs: Inputs): Inputs {
  const all = z.array(Facts).parse(inputs['facts']);
  const watched = all.map((facts) => {
    const byRole = Object.entries(facts.details ?? {}).map(([role, details]) => {
      const get = (_target: unknown, name: string): string | undefined => {
        if (!(name in details)) asked.push(() => Object.assign(details, { [name]: '1' }));
        return details[name];
      };
      return [role, new Proxy(details, { get })];
    });
    return { ...facts, details: Object.fromEntries(byRole) };
  });
  const asked: (() => void)[] = [];
  allSteps({ ...inputs, facts: watched });
  for (const add of asked) add();
  return { ...inputs, facts: all };
}

/** What a step hands to another program. */
function textsOf(step: Step, variables: Readonly<Record<string, string>>): readonly string[] {
  if (step.kind === 'sql') return step.statements;
  if (step.kind === 'runtime') return step.commands;
  if (step.kind === 'command') return step.argv;
  if (step.kind === 'service') return [step.service.unit, ...step.service.foreground];
  if (step.kind !== 'file') return [];
  const parts = [step.file.content].flat().map((part) => {
    if (typeof part === 'string') return part;
    return part.name === 'app-shop' ? valueOf(part, { [part.field]: 'unset', ...variables }) : 'secret';
  });
  return [step.file.path, parts.join('')];
}

function rendered(inputs: Inputs): readonly string[] {
  const variables = Object.entries(z.record(z.string(), z.string()).parse(inputs['variables']));
  const fields = Object.fromEntries(variables.map(([name, value]) => [fieldOf(name), value]));
  return allSteps(inputs).flatMap((step) => textsOf(step, fields));
}

const inputs = withAllDetails(sampleInputs);
const leaves = Object.entries(inputs)
  .flatMap(([edge, value]) => leavesOf(value, [edge], edge))
  .filter(({ name }) => textNames.has(name));

/** Each leaf has its own canary. Digits are valid in almost every name, so only the fragment decides about a refusal. */
function canaryOf(leaf: Leaf): string {
  return `9081${String(leaves.indexOf(leaf)).padStart(3, '0')}726`;
}

/** Puts a hostile text at the end of a value, or inside it. */
type Placement = (text: string, hostile: string) => string;
const atEnd: Placement = (text, hostile) => `${text}${hostile}`;
const inside: Placement = (text, hostile) => `${text.slice(0, 1)}${hostile}${text.slice(1)}`;

interface Leak {
  readonly field: string;
  readonly fragment: string;
  /** False if the text has the canary, but not the fragment before it. */
  readonly isVerbatim: boolean;
}

/** Changes each leaf whose schema accepts the fragment, renders the plans once, and returns the canaries in them. */
function leaksOf(batch: readonly Leaf[], fragment: string, place: Placement): Leak[] {
  const changeOf = (leaf: Leaf): ReturnType<Leaf['replace']> =>
    leaf.replace(place(leaf.text, `${fragment}${canaryOf(leaf)}`));
  // Leaves with the same name have the same schema.
  const open = [...Map.groupBy(batch, ({ name }) => name).values()].flatMap(([first, ...others]) =>
    first !== undefined && accepted(inputs, first.path, changeOf(first)) !== undefined
      ? [first].concat(others)
      : [],
  );
  const hostile = open.reduce<unknown>((tree, leaf) => changed(tree, leaf.path, changeOf(leaf)), inputs);
  const text = rendered(z.record(z.string(), z.unknown()).parse(hostile)).join(' ');
  const found = new Set(text.match(/9081\d{3}726/g));
  return open
    .filter((leaf) => found.has(canaryOf(leaf)))
    .map((leaf) => ({
      field: leaf.name,
      fragment,
      isVerbatim: text.includes(`${fragment}${canaryOf(leaf)}`),
    }));
}

/**
 * One plan for each leaf and fragment would take minutes, so many leaves change at once. Details choose the branches of
 * plans, and a changed one could hide other leaves. So each of them changes alone, with all fragments in one value.
 */
function allLeaks(): readonly Leak[] {
  const details = leaves.filter(({ name }) => name.startsWith('facts.*.details.'));
  const others = leaves.filter((leaf) => !details.includes(leaf));
  const values = details.filter(({ name }) => !name.endsWith('(key)'));
  return [
    ...hostileFragments.flatMap((fragment) =>
      [atEnd, inside].flatMap((place) => leaksOf(others, fragment, place)),
    ),
    ...hostileFragments.flatMap((fragment) => leaksOf(details, fragment, atEnd)),
    ...[...Map.groupBy(values, ({ path }) => path.slice(-2).join()).values()].flatMap((same) =>
      leaksOf(same, hostileFragments.join(''), atEnd),
    ),
  ];
}

describe('the texts of all roles', () => {
  it('are rendered from a valid sample that has every text field of the schemas', () => {
    for (const [edge, schema] of Object.entries(edges))
      expect(schema.safeParse(inputs[edge]).error, edge).toBeUndefined();
    const present = new Set(leaves.map(({ name }) => name));
    // The one shared address has the schema of a list entry. Only agent/identity reads an admission.
    const missing = [...textNames].filter(
      (name) => !present.has(name) && !/^settings\.cluster\.vip$|\.admission\./.test(name),
    );
    expect(missing, 'add these fields to test/support/template-inputs.ts').toEqual([]);
  });

  it.each([
    'vrrp_instance',
    '<VirtualHost',
    'proxy_cache_path',
    'table inet',
    '# muster: begin',
    'php_value[user_agent]',
    'EnvironmentFile=',
    'maxmemory',
    'add map',
    'CHANGE MASTER',
    'MASTER_GTID_WAIT',
    'REPLACE INTO muster.timeline',
    'CREATE USER',
  ])('include %s', (part) => {
    expect(rendered(inputs).some((text) => text.includes(part))).toBe(true);
  });

  it('have no missing value', () => {
    const lines = rendered(inputs).flatMap((text) => text.split('\n'));
    expect(lines.filter((line) => /\b(undefined|NaN)\b|\[object /.test(line))).toEqual([]);
  });

  it('get special characters only from the free-text fields, and no control character from a field of one line', () => {
    const leaks = allLeaks();
    expect.soft([...new Set(leaks.map(({ field }) => field))].sort()).toEqual(freeTexts.toSorted());
    const breaks = leaks
      .filter(
        ({ field, fragment, isVerbatim }) =>
          isVerbatim && /\p{Cc}/u.test(fragment) && !notInOneLine.test(field),
      )
      .map(({ field, fragment }) => `${field}: ${encodeURIComponent(fragment)}`);
    expect([...new Set(breaks)]).toEqual([]);
  });
});
