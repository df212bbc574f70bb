import type { TokenReport, TokenState, TokensReport } from '../../protocol/cluster.ts';
import { table } from '../render/table.ts';
import { oneLine, type Paint } from '../render/text.ts';
import { beforeOrAfter } from '../render/time.ts';

/** Only the commands to paste on the next machine. */
export function renderLines({ lines }: TokenReport): string {
  return `${oneLine(lines.curl)}\n\nwithout curl:\n${oneLine(lines.wget)}\n`;
}

/** The expiry of a new token, the number of machines, and the command that revokes it. */
export function renderLimits({ id, expiresAt, uses }: TokenReport): string {
  const machines = uses === 1 ? 'one machine' : `${String(uses)} machines`;
  return `Valid until ${expiresAt}, for ${machines}. To revoke it: muster token revoke ${id}\n`;
}

/** The tokens of the cluster, one per line. */
export function renderTokens({ tokens }: TokensReport, now: Date, paint: Paint): string {
  if (tokens.length === 0) return 'There are no tokens. To create one: muster token create\n';
  const columns = [
    { title: 'TOKEN' },
    { title: 'STATE' },
    { title: 'EXPIRES' },
    { title: 'USES LEFT', right: true },
    { title: 'NODES' },
  ];
  const rows = tokens.map(({ id, state, expiresAt, usesLeft, admitted }) => [
    id,
    stateText(state, paint),
    beforeOrAfter(new Date(expiresAt), now),
    String(usesLeft),
    admitted.join(', ') || '-',
  ]);
  const [titles = '', ...lines] = table(columns, rows);
  return `${[paint('dim', titles), ...lines].join('\n')}\n`;
}

function stateText(state: TokenState, paint: Paint): string {
  return paint(state === 'good' ? 'green' : 'yellow', state);
}
