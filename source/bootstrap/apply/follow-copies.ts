import {setTimeout as sleep} from 'node:timers/promises';
import {psqlIn} from '../../postgres/psql-command.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {ApplyAdapters} from './adapters.ts';
import {baseBackupQuery, copiedFrom, parseBaseBackups, progressWords, type TransferProgress} from './base-backups.ts';

/** `subscribe` calls the listener whenever a base backup progresses or waits for its checkpoint, and returns a function that unsubscribes. */
export type Copies = {subscribe(listener: () => void): () => void; stop(): void};

const pollEveryMs = 1000;
const sayEveryMs = 5000;
const deadlineMs = 5000;

/** Prints the progress of the standbys' base backups, as the primary reports it, until `stop` is called. */
export function followCopies(cluster: DesiredCluster, adapters: ApplyAdapters): Copies {
  const listeners = new Set<() => void>();
  const ending = new AbortController();
  const poll = async (): Promise<string | undefined> => {
    const node = cluster.nodes.find(each => each.container === copiedFrom(adapters.monitor()));
    const host = node === undefined ? undefined : adapters.host(node.host);
    if (node === undefined || host === undefined) return undefined;
    const answer = await host.run(psqlIn(adapters.docker(node.host), node, 'postgres', [baseBackupQuery]), {
      deadlineMs,
    });
    return answer.ok && answer.value.exitCode === 0 ? answer.value.stdout : undefined;
  };
  const follow = async () => {
    let before: readonly TransferProgress[] = [];
    let polledAt = adapters.now();
    const reportedAt = new Map<string, number>();
    while (!ending.signal.aborted) {
      const output = await poll();
      const now = adapters.now();
      if (output !== undefined) {
        const copies = parseBaseBackups(output, adapters.monitor(), before, (now - polledAt) / 1000);
        const moved = copies.filter(each => each.bytes !== before.find(({what}) => what === each.what)?.bytes);
        const isMoving = moved.length > 0 || copies.some(each => each.waitsForCheckpoint);
        if (isMoving) for (const listener of listeners) listener();
        for (const copy of moved) {
          if (ending.signal.aborted || now - (reportedAt.get(copy.what) ?? Number.NEGATIVE_INFINITY) < sayEveryMs)
            continue;
          reportedAt.set(copy.what, now);
          adapters.say(`  ${progressWords(copy)}`, copy);
        }
        before = copies;
        polledAt = now;
      }
      await sleep(pollEveryMs);
    }
  };
  const following = follow();
  following.catch(error => adapters.say(`  cannot read the progress of the base backups: ${String(error)}`));
  return {
    subscribe: listener => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    stop: () => ending.abort(),
  };
}
