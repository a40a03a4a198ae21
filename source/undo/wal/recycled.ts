import {bad, type Outcome} from '../../outcome/outcome.ts';

const missingWal = /pg_waldump: .*could not (find|open) (file "[0-9A-F]{24}"|any WAL file)/;
const attempts = 3;

/** Undo holds no WAL back, so a checkpoint can remove the oldest files while it reads them. `read` has to ask the nodes for their files each time. */
export async function despiteRecycling<T>(read: () => Promise<Outcome<T>>): Promise<Outcome<T>> {
  for (let attempt = 1; ; attempt++) {
    const outcome = await read();
    const detail = outcome.ok ? undefined : outcome.problem.detail;
    if (detail === undefined || !missingWal.test(detail)) return outcome;
    if (attempt === attempts)
      return bad('command-failed', `a WAL file was missing on the node in each of ${attempts} readings`, {
        remedy: 'checkpoints remove old WAL: raise `wal_keep_size` at once, and try again',
        detail,
      });
  }
}
