import {setTimeout as sleep} from 'node:timers/promises';
import type pg from 'pg';
import {type Lab, planOf} from '../lab.ts';
import {type ApplicationNode, connectTo, nodesIn} from './application-client.ts';
import {connectionString} from './load.ts';

/** A commit that a node has acknowledged. `at`: by `performance.now()`. `waited`: false with `synchronous_commit = local`. */
export type Acknowledgement = {node: string; at: number; waited: boolean};

export type AcknowledgementWatch = {all: readonly Acknowledgement[]; stop(): Promise<void>};

/**
 * Tries to commit on every data node five times a second, whatever its role, both with and without waiting for a standby. This shows whether two
 * nodes acknowledge at the same time. The table `lab_load` of the lab's load is not touched.
 */
export function watchAcknowledgements(lab: Lab): AcknowledgementWatch {
  const all: Acknowledgement[] = [];
  let isStopped = false;
  const write = async (place: ApplicationNode, node: string, waited: boolean) => {
    while (!isStopped) {
      let client: pg.Client | undefined;
      try {
        client = await connectTo(place, {connectMs: 1000, queryMs: 5000, complain: () => undefined});
        await client.query(`set synchronous_commit = ${waited ? 'on' : 'local'}`);
        while (!isStopped) {
          if (await commits(client)) all.push({node, at: performance.now(), waited});
          await sleep(200);
        }
      } catch {
        await sleep(500);
      } finally {
        client?.end().catch(() => undefined);
      }
    }
  };
  const writers = nodesIn(connectionString(planOf(lab.name))).flatMap((place, index) =>
    [true, false].map(waited => write(place, lab.nodes[index]?.name ?? place.host, waited)),
  );
  return {
    all,
    async stop() {
      isStopped = true;
      await Promise.all(writers);
    },
  };
}

/** A read-only node is asked first, because a refused write would fill its log. */
async function commits(client: pg.Client): Promise<boolean> {
  const {rows} = await client.query("select 1 where current_setting('transaction_read_only') = 'off'");
  if (rows.length === 0) return false;
  await client.query("select pg_logical_emit_message(true, 'lab', '')");
  return true;
}
