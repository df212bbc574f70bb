import type { VNode } from 'preact';
import { isReachable } from '../../../roles/model/view.ts';
import { gib } from '../../cli/node/render.ts';
import type { NodeStatus } from '../../protocol/cluster.ts';
import { fullestDisk, highShare, type Known } from './diagram.ts';
import { type Act, ActionButton } from './dialog.tsx';
import { percent } from './numbers.ts';

/** The table of nodes: what is wrong, the hardware, and how much of it is in use. */
export function Nodes({ known, act }: { known: Known; act: Act | undefined }): VNode | null {
  const nodes = known.status?.nodes ?? [];
  if (nodes.length === 0) return null;
  return (
    <section>
      <h2>Nodes</h2>
      <table>
        <thead>
          <tr>
            <th>Node</th>
            <th>Load</th>
            <th>Fullest disk</th>
            <td />
          </tr>
        </thead>
        <tbody>
          {nodes.map((node) => (
            <Row key={node.id} node={node} known={known} act={act} />
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Row({ node, known, act }: { node: NodeStatus; known: Known; act: Act | undefined }): VNode {
  const { id, name, address, verdict, load, drained, cores, memoryMiB } = node;
  // The figures of a node that does not answer are old.
  const isGone = !isReachable(node);
  const disk = isGone ? undefined : fullestDisk(known, id);
  return (
    <tr>
      <th scope="row">
        {name}
        <small>{address}</small>
        {cores === undefined || memoryMiB === undefined ? null : (
          <small>
            {cores} {cores === 1 ? 'core' : 'cores'}, {gib(memoryMiB)}
          </small>
        )}
        {verdict === 'alive' ? null : <small class="problem">{verdict}</small>}
        {drained ? <small class="busy">drained: it gets no new work</small> : null}
        {isGone
          ? null
          : node.roles
              .filter(({ state }) => state !== 'ready')
              .map(({ role, state, reason }) => (
                <small key={role} class={state === 'starting' ? 'busy' : 'problem'}>
                  {role} is {state}: {reason}
                </small>
              ))}
      </th>
      <td>{load === undefined || isGone ? null : <Meter share={load} text={load.toFixed(2)} />}</td>
      <td>
        {disk === undefined ? null : <Meter share={disk.share} text={percent(disk.share)} />}
        {disk === undefined ? null : <small>{gib(disk.freeMiB)} free</small>}
      </td>
      <td>
        <ActionButton act={act} action={{ does: drained ? 'undrain' : 'drain', node: name }}>
          {drained ? 'Undrain' : 'Drain'}
          <span class="hidden"> {name}</span>
        </ActionButton>
      </td>
    </tr>
  );
}

function Meter({ share, text }: { share: number; text: string }): VNode {
  return (
    <span class={share < highShare ? 'meter' : 'meter high'}>
      {text}
      <i>
        <i style={{ width: `${String(Math.min(1, share) * 100)}%` }} />
      </i>
    </span>
  );
}
