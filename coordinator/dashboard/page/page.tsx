import type { VNode } from 'preact';
import type { Action } from '../action.ts';
import type { Reports, Trouble } from '../reports.ts';
import { Applications } from './applications.tsx';
import { diagramOf, type Known } from './diagram.ts';
import { DiagramFigure } from './diagram-figure.tsx';
import { type Act, CommandDialog } from './dialog.tsx';
import { type Change, Events } from './events.tsx';
import { Graphs } from './graph-section.tsx';
import { Nodes } from './nodes.tsx';
import { Backups, Databases } from './services.tsx';
import { summaryOf } from './summary.ts';

/** Everything that the page shows. */
export interface State {
  readonly known: Known;
  /** The reports that the agent does not give now. */
  readonly troubles: Partial<Record<keyof Reports, Trouble>>;
  /** False while nothing arrives from the node. */
  readonly isLive: boolean;
  /** Changes of the cluster while the page is open, the newest first. */
  readonly changes: readonly Change[];
  /** The action that the operator is about to confirm. */
  readonly action: Action | undefined;
}

export function Page({ known, troubles, isLive, changes, action, act }: State & { act: Act }): VNode {
  const diagram = diagramOf(known);
  const allowed = known.viewer === false ? act : undefined;
  return (
    <div class={isLive ? 'page' : 'page stale'}>
      <Head known={known} isLive={isLive} />
      <main>
        <Verdict known={known} />
        <Summary known={known} />
        <Troubles troubles={Object.entries(troubles)} />
        <Risks known={known} />
        {diagram === undefined ? null : <DiagramFigure diagram={diagram} />}
        <Nodes known={known} act={allowed} />
        <Applications known={known} act={allowed} />
        <Databases known={known} act={allowed} />
        <Backups known={known} act={allowed} />
        <Graphs known={known} />
      </main>
      <Events known={known} changes={changes} />
      {action === undefined ? null : (
        <CommandDialog key={JSON.stringify(action)} action={action} onClose={() => act(undefined)} />
      )}
    </div>
  );
}

function Head({ known: { status, viewer }, isLive }: { known: Known; isLive: boolean }): VNode {
  const self = status?.nodes.find((node) => node.self)?.name;
  return (
    <header>
      <strong>{status?.cluster.name ?? 'muster'}</strong>
      <span>{self === undefined ? '' : `seen from ${self}`}</span>
      {viewer === true ? <span>read-only</span> : null}
      <span role="status" class={isLive ? 'live' : 'lost'}>
        {isLive ? 'live' : 'No connection. Do muster dashboard and ssh still run?'}
      </span>
    </header>
  );
}

/** A longer verdict has smaller letters. */
const longSentence = 80;

function Verdict({ known: { status } }: { known: Known }): VNode {
  if (status === undefined) return <h1>Waiting for the node …</h1>;
  const { level, sentence } = status.verdict;
  return <h1 class={sentence.length > longSentence ? `${level} long` : level}>{sentence}</h1>;
}

function Summary({ known }: { known: Known }): VNode {
  return (
    <dl class="summary">
      {summaryOf(known).map(({ subject, text, isProblem }) => (
        <div key={subject}>
          <dt>{subject}</dt>
          <dd class={isProblem ? 'problem' : undefined}>{text}</dd>
        </div>
      ))}
    </dl>
  );
}

function Troubles({ troubles }: { troubles: readonly [string, Trouble][] }): VNode | null {
  if (troubles.length === 0) return null;
  const problems = troubles.map(([name, { what, why, next }]) => ({
    sentence: `No report on ${name}: ${what} (${why}).`,
    next,
  }));
  return <Problems label="Missing reports" problems={problems} />;
}

function Risks({ known: { status } }: { known: Known }): VNode | null {
  if (status === undefined || status.risks.length === 0) return null;
  return <Problems label="Risks" problems={status.risks} />;
}

function Problems({
  label,
  problems,
}: {
  label: string;
  problems: readonly { readonly sentence: string; readonly next: string }[];
}): VNode {
  return (
    <ul class="problems" aria-label={label}>
      {problems.map(({ sentence, next }) => (
        <li key={sentence}>
          <span>{sentence}</span>
          <code>{next}</code>
        </li>
      ))}
    </ul>
  );
}

/** What a browser without a valid link shows. */
export function LoginHelp(): VNode {
  return (
    <main class="login">
      <h1>This page needs a new link.</h1>
      <p>
        Each link works once, in one tab, while its command runs. For a new link, run this on a node, and open
        the link that it prints:
      </p>
      <code>muster dashboard</code>
    </main>
  );
}
