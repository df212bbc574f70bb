import { describe, expect, it } from 'vitest';
import type { SqlConnection } from '../../../../agent/host/sql-connection.ts';
import { SqlSessions } from '../../../../agent/host/sql-sessions.ts';

/** A server that numbers its connections. `log` has the statements with the number of the connection. */
class Server {
  readonly log: string[] = [];
  readonly open = new Set<number>();
  came = 0;
  /** Connections end when the server stops. */
  life = 1;
  hold: Promise<void> = Promise.resolve();

  connect = async (): Promise<SqlConnection> => {
    this.came += 1;
    const [number, life] = [this.came, this.life];
    this.open.add(number);
    const demand = (): void => {
      if (life !== this.life) throw new Error('the server has gone away');
    };
    return {
      query: async (statement) => {
        await this.hold;
        demand();
        if (statement === 'bad') throw new Error('error in your SQL syntax');
        this.log.push(`${number}: ${statement}`);
        return [{ said: statement }];
      },
      renew: async () => demand(),
      rest: () => undefined,
      destroy: () => void this.open.delete(number),
    };
  };
}

describe('SQL statements', () => {
  it('run in order on one connection, which is used again', async () => {
    const server = new Server();
    const sql = new SqlSessions(server.connect);
    expect(await sql.run(['a', 'b'], 100)).toEqual([[{ said: 'a' }], [{ said: 'b' }]]);
    await sql.run(['c'], 100);
    expect(server.log).toEqual(['1: a', '1: b', '1: c']);
  });

  it('that run at the same time have separate connections, and only a few are kept', async () => {
    const server = new Server();
    const sql = new SqlSessions(server.connect);
    await Promise.all(['a', 'b', 'c', 'd', 'e', 'x', 'y', 'z'].map((statement) => sql.run([statement], 100)));
    expect(server.came).toBe(8);
    expect(server.open.size).toBe(6);
    await Promise.all(['f', 'g', 'h'].map((statement) => sql.run([statement], 100)));
    expect(server.came).toBe(8);
  });

  it('do not wait for a statement that hangs', async () => {
    const server = new Server();
    const sql = new SqlSessions(server.connect);
    await sql.run(['a'], 100);
    const held = Promise.withResolvers<void>();
    server.hold = held.promise;
    const hanging = sql.run(['waits'], 100);
    await Promise.resolve();
    server.hold = Promise.resolve();
    await sql.run(['b'], 100);
    held.resolve();
    await hanging;
    expect(server.log).toContain('2: b');
  });

  it('work after a restart of the server', async () => {
    const server = new Server();
    const sql = new SqlSessions(server.connect);
    await Promise.all(['a', 'b'].map((statement) => sql.run([statement], 100)));
    server.life += 1;
    await sql.run(['c'], 100);
    expect(server.log.at(-1)).toBe('3: c');
    expect([...server.open]).toEqual([3]);
  });

  it('that fail are named in the error, and their connection is closed', async () => {
    const server = new Server();
    const sql = new SqlSessions(server.connect);
    await expect(sql.run(['a', 'bad', 'c'], 100)).rejects.toMatchObject({
      code: 'sql-failed',
      message: 'MariaDB did not execute: bad',
      why: 'error in your SQL syntax',
    });
    expect(server.log).toEqual(['1: a']);
    expect(server.open.size).toBe(0);
  });

  it('fail if there is no server', async () => {
    const sql = new SqlSessions(async () => Promise.reject(new Error('connect ENOENT')));
    await expect(sql.run(['a'], 100)).rejects.toMatchObject({
      message: 'MariaDB did not execute: connect',
      why: 'connect ENOENT',
    });
  });
});
