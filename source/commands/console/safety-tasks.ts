import {existsSync} from 'node:fs';
import {homedir} from 'node:os';
import {resolve} from 'node:path';
import type {Action} from '../../actions/action.ts';
import {saveOutput} from '../../backup/save-output.ts';
import {primaryContainer} from '../../backup/serving-nodes.ts';
import {archiveTestFolder, runArchiveTest, storeInArchive} from '../../backup/tasks/archive-tasks.ts';
import {backupAction, rateOf} from '../../backup/tasks/backup-action.ts';
import {type BackupContext, recordTestRestore, whileConnected} from '../../backup/tasks/backup-context.ts';
import {formatTestRestore} from '../../backup/tasks/backup-text.ts';
import {folderOf} from '../../backup/tasks/newest-backup.ts';
import {chooseTestedBackup, testAndRecord} from '../../backup/tasks/test-backup.ts';
import type {TestRestore} from '../../backup/test-restore.ts';
import {alertTest, testWatcher} from '../../bootstrap/watchers/test-watcher.ts';
import {watcherProgram} from '../../bootstrap/watchers/watcher-files.ts';
import {workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import {receiverName} from '../../config/receivers.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {inDatabase, startProgram} from '../../exec/in-database.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {send} from '../../serve/alerts/delivery/send.ts';
import {testAlert} from '../../serve/alerts/test-alert.ts';
import {size} from '../../text/size.ts';
import {noWatchers} from '../backup/fetch.ts';
import {installFetchTimer} from '../backup/fetch-timer.ts';
import {thisMachine} from '../serve/install-service.ts';

// The actions of the console that copy or test what protects a cluster. None of them changes the cluster.

type Words = readonly string[];

const noArchive = bad('configuration', 'this cluster has no archive', {
  remedy: 'add `backup.archive` to the configuration, then type :apply --rolling',
});
const temporary = 'the copy runs in a temporary container beside a node, and is deleted afterwards; writes continue';

/** `:backup try`. */
export async function testRestoreTask([word]: Words, preparing: PreparationContext): Promise<Outcome<Action>> {
  const {cluster, warn} = preparing;
  const found = await chooseTestedBackup(cluster, word ?? 'latest', preparing, warn);
  if (!found.ok) return found;
  const backup = found.value;
  if (backup === 'archive') return archiveTestTask([], preparing);
  const meaning = [`starts PostgreSQL on a copy of the backup ${backup.name}, and queries it`, temporary];
  const title = 'start PostgreSQL on a copy of the backup';
  return withOwnCollector(preparing, {heading: 'Test restore', title, meaning}, async work =>
    resultOf(await testAndRecord(work, backup, warn)),
  );
}

/** `:databases export`. */
export function exportTask([database, typed]: Words, preparing: PreparationContext): Outcome<Action> {
  if (database === undefined || typed === undefined) return bad('configuration', 'give a database and a file');
  const file = resolve(typed.replace(/^~(?=\/)/, homedir));
  if (existsSync(file)) return bad('configuration', `${file} exists`, {remedy: 'choose another name'});
  const meaning = [`dumps ${database} from the primary into ${file}`, 'writes continue; ALTER TABLE waits for its end'];
  return withOwnCollector(preparing, {heading: 'Export', title: `pg_dump of ${database}`, meaning}, async work => {
    const primary = await primaryContainer(work);
    const argv = inDatabase(database, ['env', 'PGAPPNAME=pgaf export', 'pg_dump', '--format=custom']);
    const dump = primary.ok ? await startProgram(primary.value, argv, work.signal) : primary;
    const saved = dump.ok ? await saveOutput(dump.value, file) : dump;
    return saved.ok ? good(`${file} has ${size(saved.value.bytes)}; \`pgaf import\` and pg_restore read it`) : saved;
  });
}

/** `:backup fetch`. */
export function fetchTask(_words: Words, {cluster}: PreparationContext): Outcome<Action> {
  const {name, source} = cluster;
  if (source === undefined) return noWatchers;
  const meaning = [
    'installs a timer of systemd or launchd on this machine',
    `it copies the newest verified backup of the VMs into ${folderOf(cluster)}: now, daily, and after sleep`,
  ];
  return good(
    backupAction(cluster, {heading: 'Daily copy', title: 'install the timer', meaning}, () =>
      installFetchTimer({name, file: source.file}, thisMachine(new URL('cli.js', import.meta.url))),
    ),
  );
}

/** `:archive try`. */
export function archiveTestTask(_words: Words, preparing: PreparationContext): Outcome<Action> {
  if (preparing.cluster.backup?.archive === undefined) return noArchive;
  const meaning = ['restores the newest backup and all WAL of the archive, and queries the result', temporary];
  const title = 'start PostgreSQL on a copy from the archive';
  return withOwnCollector(preparing, {heading: 'Test restore', title, meaning}, async work => {
    const tested = await runArchiveTest(work);
    const recorded = tested.ok ? recordTestRestore({folder: archiveTestFolder(work.cluster)}, tested.value) : undefined;
    if (recorded?.ok === false) preparing.warn(recorded.problem.message);
    return resultOf(tested);
  });
}

/** `:archive backup`. */
export function archiveBackupTask(_words: Words, preparing: PreparationContext): Outcome<Action> {
  if (preparing.cluster.backup?.archive === undefined) return noArchive;
  const meaning = ['pgBackRest copies the data of the primary into the archive; writes continue'];
  return withOwnCollector(preparing, {title: 'copy the data into the archive', meaning}, async work => {
    const label = await storeInArchive(work);
    return label.ok ? good(`the archive has the backup ${label.value}`) : label;
  });
}

/** `:serve --test`. The leading watcher sends the alert, as it would in an incident. Without watchers, this machine does. */
export function testAlertTask(_words: Words, {cluster, collector}: PreparationContext): Outcome<Action> {
  const {notify = [], name} = cluster;
  const leader = workingWatchers(collector.snapshot().hosts).find(({lead}) => lead !== undefined);
  const place = cluster.hosts.find(each => each.name === leader?.host);
  const host = place && collector.host(place.name);
  if (host === undefined && notify.length === 0)
    return bad('configuration', 'the configuration has no receiver under `notify`', {remedy: 'add one with :edit'});
  const meaning = [
    `${host === undefined ? 'this machine' : `the watcher on ${host.name}`} sends a test alert to each receiver`,
  ];
  return good(
    backupAction(cluster, {heading: 'Test alert', title: alertTest.title, meaning}, async ({signal}) => {
      if (host !== undefined && place?.watcher !== undefined) {
        const argv = dockerExec(place.docker, place.watcher, [...watcherProgram, ...alertTest.words]);
        const tested = await testWatcher(host, argv, alertTest, signal);
        return tested.ok ? good(`every receiver has accepted the alert from ${host.name}`) : tested;
      }
      const failures = await Promise.all(
        notify.map(receiver => send(receiver, testAlert([name], Date.now()), process.env)),
      );
      const why = failures.flatMap(failure => failure?.why ?? []).join('; ');
      return why === '' ? good(`accepted by ${notify.map(receiverName).join(', ')}`) : bad('command-failed', why);
    }),
  );
}

/** A copy has its own connections, because it would delay the readings of the console. */
function withOwnCollector(
  {cluster, ask}: PreparationContext,
  words: Parameters<typeof backupAction>[1],
  work: (context: BackupContext) => Promise<Outcome<string>>,
): Outcome<Action> {
  const rate = rateOf(cluster, undefined);
  if (!rate.ok) return rate;
  return good(
    backupAction(cluster, words, tools =>
      whileConnected(cluster, {ask, signal: tools.signal}, collector =>
        work({...tools, cluster, collector, rate: rate.value}),
      ),
    ),
  );
}

function resultOf(tested: Outcome<TestRestore>): Outcome<string> {
  if (!tested.ok) return tested;
  const text = formatTestRestore(tested.value);
  return tested.value.result === 'passed' ? good(text) : bad('command-failed', text);
}
