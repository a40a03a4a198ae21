import {randomBytes} from 'node:crypto';
import {resolve} from 'node:path';
import {backupName, backupsFolder, thisWriter} from '../../backup/backups-folder.ts';
import {type BackupSource, chooseSource} from '../../backup/choose-source.ts';
import {type BackupDescription, bytesOf} from '../../backup/description.ts';
import {watchFilling} from '../../backup/filling-disk.ts';
import {listBackups} from '../../backup/list-backups.ts';
import {beginPartial, type PartialBackup, processRuns, removeLeftovers, roomFor} from '../../backup/partial-backup.ts';
import {parseRate, type Rate} from '../../backup/rate.ts';
import type {StoredBackup} from '../../backup/stored-backup.ts';
import {takeBackup} from '../../backup/take-backup.ts';
import {type Verification, verifyBackup} from '../../backup/verify-backup.ts';
import {assess} from '../../cluster/assess.ts';
import {current} from '../../cluster/sample.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {duration} from '../../text/duration.ts';
import {safeLine} from '../../text/safe-line.ts';
import {size} from '../../text/size.ts';
import {aligned} from '../../text/words.ts';
import {collect} from '../../watch/collect.ts';
import type {Collector} from '../../watch/collector.ts';
import {unreachableStatus, usageStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {complain} from '../io/endings.ts';
import {transferProgress} from '../io/transfer-progress.ts';

/** How long a backup waits for the hosts. That is longer than `pgaf status` waits, because the best standby may answer slowly. */
const firstLookMs = 60_000;
const done = 0;
const failed = 1;
/** The exit status for a backup that was stored, but could not be verified. */
const notChecked = 3;

/** The folder with the backups of a cluster: the given one, or the default. */
function folderOf(cluster: ClusterConfiguration, directory: string | undefined): string {
  return directory === undefined ? backupsFolder(cluster.name, process.env) : resolve(directory);
}

/**
 * `pgaf backup [DIR]`: takes a base backup with its WAL from a standby, stores it on this machine, and checks it. Exit statuses: 0 stored and checked,
 * 1 failed and nothing is stored, 3 stored and not checked, 64 usage, 69 no host can be reached.
 */
export async function backup(
  cluster: ClusterConfiguration,
  options: {directory: string | undefined; rate: string | undefined},
  io: CommandIo,
): Promise<number> {
  const {directory} = options;
  if (directory !== undefined && !directory.includes('/') && cluster.actions.some(({name}) => name === 'backup')) {
    const message = 'the configuration has an action called `backup`, which runs only from the console: `:backup NODE`';
    return complain({kind: 'configuration', message, remedy: `for a folder type ./${directory}`}, usageStatus, io);
  }
  const rate = options.rate === undefined ? undefined : parseRate(options.rate);
  if (rate !== undefined && !rate.ok) return complain(rate.problem, usageStatus, io);
  const collector = collect(cluster, {now: Date.now, random: Math.random, ask: io.ask, readOnly: true});
  try {
    await collector.settled(firstLookMs);
    const snapshot = collector.snapshot();
    const source = chooseSource(snapshot, assess(snapshot, Date.now()));
    const isReached = snapshot.hosts.some(({link}) => link !== undefined && 'value' in link);
    if (!source.ok) return complain(source.problem, isReached ? failed : unreachableStatus, io);
    const parent = folderOf(cluster, directory);
    const writer = thisWriter();
    for (const line of await removeLeftovers(parent, writer, processRuns)) say(line, io);
    const partial = await beginPartial(parent, backupName(new Date()), writer);
    if (!partial.ok) return complain(partial.problem, failed, io);
    return await store({cluster, collector, source: source.value, rate: rate?.value}, partial.value, io);
  } finally {
    await collector.close();
  }
}

type Work = {
  cluster: ClusterConfiguration;
  collector: Collector;
  source: BackupSource;
  rate: Rate | undefined;
};

async function store(work: Work, partial: PartialBackup, io: CommandIo): Promise<number> {
  const {cluster, collector, source, rate} = work;
  const {from, others} = source;
  const why = from.role === 'standby' ? 'a standby' : 'the primary, because no standby is healthy';
  say(`Backup of ${cluster.name} from ${from.node} on ${from.host}, ${why}`, io);
  const adapters = {
    host: collector.host,
    docker: (host: string) => cluster.hosts.find(({name}) => name === host)?.docker ?? ['docker'],
    mark: randomBytes(6).toString('hex'),
    signal: io.signal,
  };
  const disk = () => current(collector.snapshot().hosts.find(({name}) => name === from.host)?.nodeDisk);
  const whyFull = watchFilling(from.node, disk);
  const filling = new AbortController();
  const unsubscribe = collector.subscribe(() => {
    if (whyFull() !== undefined) filling.abort();
  });
  const copied = transferProgress('copied', io);
  const taken = await takeBackup(
    {
      ...{cluster: cluster.name, formation: cluster.formation, source, folder: partial.folder, rate: rate?.text},
      check: ({bytes}) => roomFor(partial.folder, bytes),
      progress: copied.at,
    },
    {...adapters, signal: AbortSignal.any([io.signal, filling.signal]), now: () => new Date()},
  );
  unsubscribe();
  copied.end();
  if (!taken.ok) {
    await partial.discard();
    return complain(whyFull() ?? taken.problem, failed, io);
  }
  const sent = transferProgress('sent to be checked', io);
  const verification = await verifyBackup(partial.folder, taken.value, [from, ...others], {
    ...adapters,
    bytesPerSecond: rate?.bytesPerSecond,
    progress: sent.at,
  });
  sent.end();
  if (verification.kind === 'damaged') {
    await partial.discard();
    return complain(verification.problem, failed, io);
  }
  const verifiedAt = verification.kind === 'sound' ? new Date().toISOString() : null;
  const finished = await partial.finish({...taken.value, verifiedAt});
  if (!finished.ok) return complain(finished.problem, failed, io);
  io.stdout(`${finished.value}\n`);
  return sayOutcome(taken.value, verification, io);
}

function sayOutcome(description: BackupDescription, verification: Verification, io: CommandIo): number {
  const {completeUntil, wal} = description;
  const until =
    completeUntil === null
      ? `the primary did not answer: the newest commits may be missing, it ends at ${wal.end}`
      : `it has every commit that was acknowledged before ${completeUntil}`;
  say(`Stored ${size(bytesOf(description))}; ${until}`, io);
  if (verification.kind === 'sound') {
    say(`pg_verifybackup found no fault (on ${verification.host})`, io);
    return done;
  }
  const {message} = verification.problem;
  say(`The backup was not checked: ${message}`, io);
  return notChecked;
}

/** `pgaf backup list [DIR]`: the backups in a folder, the newest first. */
export async function listCommand(
  cluster: ClusterConfiguration,
  options: {directory: string | undefined; json: boolean},
  io: CommandIo,
): Promise<number> {
  const folder = folderOf(cluster, options.directory);
  const {backups, unread} = await listBackups(folder);
  for (const line of unread) say(`pgaf: cannot read ${line}`, io);
  const now = Date.now();
  if (options.json) {
    io.stdout(
      `${JSON.stringify(
        backups.map(each => backupDocument(each, now)),
        null,
        2,
      )}\n`,
    );
    return done;
  }
  if (backups.length === 0) say(`There are no backups in ${folder}. Take one: pgaf backup`, io);
  else io.stdout(`${backupLines(backups, now).join('\n')}\n`);
  return done;
}

function backupDocument({name, folder, description}: StoredBackup, now: number): object {
  const ageSeconds = Math.round((now - Date.parse(description.startedAt)) / 1000);
  return {name, folder, ageSeconds, bytes: bytesOf(description), ...description};
}

export function backupLines(backups: readonly StoredBackup[], now: number): readonly string[] {
  const rows = backups.map(({name, description}) => [
    name,
    duration((now - Date.parse(description.startedAt)) / 1000),
    size(bytesOf(description)),
    description.verifiedAt === null ? 'not checked' : 'checked',
    `${description.cluster}, PostgreSQL ${description.version}, from ${description.takenFrom.node}`,
  ]);
  return aligned([['name', 'age', 'size', 'pg_verifybackup', 'of'], ...rows]).map(safeLine);
}

function say(line: string, io: CommandIo): void {
  io.stderr(`${safeLine(line)}\n`);
}
