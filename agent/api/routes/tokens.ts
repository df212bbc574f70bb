import * as z from 'zod';
import {
  schemaVersion,
  TokenPlace,
  type TokenReport,
  type TokensReport,
} from '../../../coordinator/protocol/cluster.ts';
import { TokenId, TokenOptions } from '../../../roles/model/token.ts';
import { pasteLines } from '../../identity/paste-lines.ts';
import { bodyOf, jsonBody } from '../body.ts';
import { parse } from '../parse.ts';
import type { App, AppParts } from '../router-parts.ts';
import { decide } from '../run-on-voter.ts';
import { done } from './nodes.ts';

/** Like TokenRequest of the protocol, with its defaults filled in. */
const Asked = z.strictObject({ ...TokenOptions.shape, place: TokenPlace.optional() });

/** `/v1/tokens`: the tokens that machines join with. */
export function tokenRoutes(app: App, { handle }: Pick<AppParts, 'handle'>): void {
  app.get('/v1/tokens', (c) => {
    const tokens = handle.tokens().map(({ state, record }) => {
      const { id, createdAt, expiresAt, usesLeft, admitted } = record;
      return { id, state, createdAt, expiresAt, usesLeft, admitted };
    });
    return c.json({ schemaVersion, tokens } satisfies TokensReport);
  });

  app.post('/v1/tokens', ...jsonBody, async (c) => {
    const asked = await bodyOf(c, Asked);
    // The command must point to the node that was asked first, even if another node stores the token.
    const place = asked.place ?? (await handle.place());
    return decide(
      c,
      handle,
      async (decider): Promise<TokenReport> => {
        const { text: token, ...made } = await decider.createToken(asked, place);
        return { schemaVersion, ...made, token, lines: pasteLines(place, token) };
      },
      { ...asked, place },
    );
  });

  app.delete('/v1/tokens/:id', (c) => {
    const id = parse(TokenId, c.req.param('id'));
    return decide(c, handle, async (decider) => done(await decider.revokeToken(id)));
  });
}
