/** One message about problems that have begun or ended. */
export interface AlertMessage {
  readonly cluster: string;
  /** The name of the node that sends the message. */
  readonly node: string;
  readonly at: Date;
  readonly begun: readonly { readonly sentence: string; readonly next: string }[];
  readonly ended: readonly { readonly sentence: string; readonly minutes: number }[];
}

/** The first problem, and the number of the others. */
export function subjectOf({ cluster, begun, ended }: AlertMessage): string {
  const all = [
    ...begun.map(({ sentence }) => sentence),
    ...ended.map(({ sentence, minutes }) => `solved after ${minutesOf(minutes)}: ${sentence}`),
  ];
  const others = all.length > 1 ? ` (and ${String(all.length - 1)} more)` : '';
  return `${cluster}: ${(all[0] ?? '').replace(/\.$/, '')}${others}`;
}

/** The message for people. */
export function textOf({ cluster, node, at, begun, ended }: AlertMessage): string {
  const time = at.toISOString().slice(0, 19).replace('T', ' ');
  return [
    ...begun.flatMap(({ sentence, next }) => [sentence, `  next: ${next}`, '']),
    ...ended.flatMap(({ sentence, minutes }) => [`Solved after ${minutesOf(minutes)}: ${sentence}`, '']),
    `Sent by ${node} of the cluster ${cluster} at ${time} UTC.`,
    '',
  ].join('\n');
}

/** Discord refuses a longer message. */
const discordCharacters = 2_000;

/** The body for a webhook. Slack and Mattermost show `text`, Discord shows `content`. */
export function bodyOf(message: AlertMessage): string {
  const text = textOf(message);
  return JSON.stringify({ text, content: text.slice(0, discordCharacters), ...message });
}

function minutesOf(minutes: number): string {
  if (minutes < 120) return `${String(minutes)} min`;
  return `${String(Math.round(minutes / 60))} h`;
}
