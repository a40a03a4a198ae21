import {once} from 'node:events';
import {newestKnown} from '../../backup/work/newest-backup.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {Configuration} from '../../config/configuration.ts';
import {defaultListen, parseListen} from '../../config/listen-address.ts';
import {stateFolder} from '../../config/own-files.ts';
import {good, type Outcome, problemLine} from '../../outcome/outcome.ts';
import {startHeartbeat} from '../../serve/heartbeat.ts';
import {createListener} from '../../serve/metrics/listener.ts';
import {scheduleBackups} from '../../serve/scheduled-backups.ts';
import {type Companion, startService} from '../../serve/service.ts';
import {askNobody} from '../../ssh/ask.ts';
import {safeLine} from '../../text/safe-line.ts';
import {fewNames} from '../../text/words.ts';
import type {Flags} from '../command-line/arguments.ts';
import {configurationStatus, refusedStatus} from '../command-line/exit-status.ts';
import {complain} from '../io/endings.ts';
import {processIo} from '../io/process-io.ts';
import {asTypedInShell} from '../io/shell-words.ts';
import {withNamesOfNow} from '../target/load-cluster.ts';
import {loadServed, messageProblems} from './served-clusters.ts';

/** The background tasks that `pgaf serve` runs for each cluster while it watches that cluster. */
const companions: readonly Companion[] = [scheduleBackups];

/** `pgaf serve`: watches every cluster until it is stopped. SIGHUP makes it read the configuration again. */
export async function serve(flags: Flags<'serve'>): Promise<number> {
  let work: Promise<unknown> = Promise.resolve();
  let stopHeartbeat: (() => void) | undefined;
  const io = processIo({
    hangUp() {
      work = work.then(reload);
    },
  });
  const log = (line: string) => io.stdout(`${new Date().toISOString()}  ${safeLine(maskPasswords(line))}\n`);
  const service = startService({
    now: Date.now,
    random: Math.random,
    ask: askNobody,
    log,
    companions,
    elapsed: () => performance.now(),
    variables: process.env,
    typed: asTypedInShell,
    stateFolder: stateFolder(process.env),
    withNames: cluster => withNamesOfNow(cluster, 'watch', askNobody),
    lastBackup: newestKnown,
  });
  const listener = createListener(service, {now: Date.now, log});

  async function use(configuration: Configuration): Promise<Outcome<void>> {
    const {file, clusters, heartbeat} = configuration;
    const used = await service.use(clusters, JSON.stringify([file, flags.cluster]));
    if (!used.ok) return used;
    log(`watching ${fewNames(clusters.map(({name}) => name))}, as configured in ${file}`);
    // A broken message receiver does not stop the service, because the other receivers may work.
    for (const problem of await messageProblems(configuration, process.env)) log(problemLine(problem));
    listener.use(parseListen(flags.listen ?? configuration.listen ?? defaultListen) ?? 'off');
    stopHeartbeat?.();
    stopHeartbeat =
      heartbeat === undefined
        ? undefined
        : startHeartbeat(heartbeat, {flaw: service.flaw, variables: process.env, log});
    return good(undefined);
  }

  async function reload(): Promise<void> {
    const loaded = await loadServed(flags);
    if (io.signal.aborted) return;
    const used = loaded.ok ? await use(loaded.value) : loaded;
    if (!used.ok) log(`the old configuration stays in use: ${problemLine(used.problem)}`);
  }

  try {
    const loaded = await loadServed(flags);
    if (!loaded.ok) return complain(loaded.problem, configurationStatus, io);
    const started = work.then(() => use(loaded.value));
    work = started;
    const used = await started;
    if (!used.ok) return complain(used.problem, refusedStatus, io);
    if (!io.signal.aborted) await once(io.signal, 'abort');
    return 0;
  } finally {
    await work;
    stopHeartbeat?.();
    listener.close();
    await service.close();
  }
}
