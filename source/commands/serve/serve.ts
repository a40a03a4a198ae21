import {once} from 'node:events';
import {problemLine} from '../../cluster/problem.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {Configuration} from '../../config/configuration.ts';
import {stateFolder} from '../../config/own-files.ts';
import {type Companion, startService} from '../../serve/service.ts';
import {askNobody} from '../../ssh/ask.ts';
import {safeLine} from '../../text/safe-line.ts';
import {fewNames} from '../../text/words.ts';
import {newestKnown} from '../backup/newest-backup.ts';
import {scheduleBackups} from '../backup/scheduled-backups.ts';
import type {Flags} from '../command-line/arguments.ts';
import {configurationStatus} from '../command-line/exit-status.ts';
import {complain} from '../io/endings.ts';
import {processIo} from '../io/process-io.ts';
import {withNamesOfNow} from '../target/load-cluster.ts';
import {loadServed} from './served-clusters.ts';

/** What runs beside the watch of each cluster. */
const companions: readonly Companion[] = [scheduleBackups];

/** `pgaf serve`: watches every cluster until it is stopped. SIGHUP makes it read the configuration again. */
export async function serve(flags: Flags<'serve'>): Promise<number> {
  let work = Promise.resolve();
  const io = processIo(() => {
    work = work.then(reload);
  });
  const log = (line: string) => io.stdout(`${new Date().toISOString()}  ${safeLine(maskPasswords(line))}\n`);
  const service = startService({
    ...{now: Date.now, random: Math.random, ask: askNobody, log, companions},
    stateFolder: stateFolder(process.env),
    withNames: cluster => withNamesOfNow(cluster, 'watch', askNobody),
    lastBackup: newestKnown,
  });

  async function use({file, clusters}: Configuration): Promise<void> {
    await service.use(clusters);
    log(`watching ${fewNames(clusters.map(({name}) => name))}, as configured in ${file}`);
  }

  async function reload(): Promise<void> {
    const loaded = await loadServed(flags);
    if (io.signal.aborted) return;
    if (loaded.ok) await use(loaded.value);
    else log(`the old configuration stays in use: ${problemLine(loaded.problem)}`);
  }

  try {
    const loaded = await loadServed(flags);
    if (!loaded.ok) return complain(loaded.problem, configurationStatus, io);
    work = work.then(() => use(loaded.value));
    if (!io.signal.aborted) await once(io.signal, 'abort');
    return 0;
  } finally {
    await work;
    await service.close();
  }
}
