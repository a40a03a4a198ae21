import {unreachedNodes} from '../../cluster/application/unreached-nodes.ts';
import type {Finding} from '../../cluster/assessment.ts';
import type {FindingCode} from '../../cluster/codes/finding-code.ts';
import {archivingPrimary} from '../../cluster/readings/backups/archiving-primary.ts';
import {oldBackupSeconds} from '../../cluster/readings/backups/backup-readings.ts';
import {outsideCopy} from '../../cluster/readings/backups/outside-copy.ts';
import {undoWindow} from '../../cluster/readings/backups/undo-window.ts';
import {workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import type {ServerSetup} from '../../cluster/setup/setup-reading.ts';
import type {HostSnapshot, Snapshot} from '../../cluster/snapshot.ts';
import {formatMachineLoss} from '../../cluster/verdict/fatal-loss.ts';
import {duration} from '../../text/duration.ts';
import {counted, fewNames} from '../../text/words.ts';
import {dataDiskOf, diskUsages} from '../disk/disk-usage.ts';
import {parameterRows, restartTask} from '../parameters/parameter-rows.ts';
import type {ConsoleState} from '../store.ts';
import {age, alertProtection, silenceProtection} from './protection-text.ts';
import {type SafetyTopic, safetyTopics} from './safety-topics.ts';

export type SafetyInput = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now' | 'earlierSizes' | 'drift' | 'timeline'>;

/**
 * `good` needs a current reading that could have shown a gap. `unknown`: pgaf has no such reading, or the cluster has no such part. `task` is the
 * command of the menu that closes a gap.
 */
type Answer = {level: 'good' | 'gap' | 'unknown'; text: string; task?: string | undefined};

/** One row of Safety: what happens under a condition. `findings` are those that concern it. */
export type SafetyRow = Answer & {id: SafetyTopic; subject: string; condition: string; findings: readonly Finding[]};

/** A row with such a finding is a gap, whatever else is known. */
const codesOf: Readonly<Record<SafetyTopic, readonly FindingCode[]>> = {
  vm: [
    'next-failover-blocks',
    'no-candidate',
    'unreplayed-wal',
    'asynchronous',
    'single',
    'R21',
    'R24',
    'damaged-node',
    'no-election-guard',
    'unsafe-timeouts',
  ],
  undo: ['undo-ends'],
  restore: ['backup-failed-trial', 'no-backup'],
  outside: ['archive-hole', 'no-base-backup', 'archiving-fails'],
  alerts: ['receiver-fails', 'no-alerts', 'watcher-down'],
  routers: ['no-router', 'router-down', 'router-disagrees', 'pool-stopped'],
  disk: ['R32', 'slot-keeps-wal', 'read-only-disk'],
  updates: ['old-start-script', 'certificate-expires', 'versions-differ', 'old-image', 'support-ends'],
  drift: ['unsafe-parameter', 'would-not-start', 'would-lock-out', 'differs-from-primary', 'not-in-effect'],
};

/** The command of the menu for a finding whose own fix starts nothing. */
export const tasksOfFindings: Readonly<Partial<Record<FindingCode, string>>> = {
  'undo-ends': 'backup',
  'backup-failed-trial': 'backup',
  'no-backup': 'backup',
  'archive-hole': 'archive backup',
  'no-base-backup': 'archive backup',
  'receiver-fails': 'edit',
  'no-alerts': 'edit',
  'watcher-down': 'apply',
  'router-down': 'apply',
  R32: 'disk',
  'old-start-script': 'apply --rolling',
  'versions-differ': 'update',
  'old-image': 'update',
  'support-ends': 'upgrade --to --rehearse',
};

const answers: Readonly<Record<SafetyTopic, (input: SafetyInput) => Answer>> = {
  vm: afterVmLoss,
  undo: afterDeletion,
  restore: afterRestore,
  outside: afterTotalLoss,
  alerts: alerting,
  routers: routing,
  disk: diskSpace,
  updates: pendingUpdates,
  drift: settingsDrift,
};

const good = (text: string): Answer => ({level: 'good', text});
const gap = (text: string, task?: string): Answer => ({level: 'gap', text, task});
const unchecked = (why: string): Answer => ({level: 'unknown', text: `not checked: ${why}`});
const notRead = unchecked('no reading yet');

export function safetyRows(input: SafetyInput): readonly SafetyRow[] {
  return safetyTopics.map(({id, subject, condition}) => {
    const findings = input.assessment.findings.filter(({code}) => codesOf[id].includes(code));
    const read = answers[id](input);
    const answer = read === notRead ? unreadAnswer(input) : read;
    const [first] = findings;
    return {
      id,
      subject,
      condition,
      findings,
      ...(answer.level === 'gap' || first === undefined ? answer : gap(first.title)),
    };
  });
}

/** Lost data is worse than an outage, and an outage is worse than a chore. */
const byHarm: readonly SafetyTopic[] = [
  'restore',
  'vm',
  'outside',
  'alerts',
  'disk',
  'routers',
  'undo',
  'drift',
  'updates',
];

/** The gaps, worst first. One whose finding lowers the verdict comes before the others. */
export function worstGaps(rows: readonly SafetyRow[]): readonly SafetyRow[] {
  const isUrgent = ({findings}: SafetyRow) => Number(findings.some(({severity}) => severity !== 'info'));
  return rows
    .filter(({level}) => level === 'gap')
    .toSorted((one, other) => isUrgent(other) - isUrgent(one) || byHarm.indexOf(one.id) - byHarm.indexOf(other.id));
}

/** A simulated cluster and a recording never get some readings. */
function unreadAnswer({snapshot, timeline}: SafetyInput): Answer {
  if (timeline !== undefined) return unchecked('not recorded');
  return snapshot.time === undefined ? notRead : unchecked('not simulated');
}

/** The answer if one of these hosts lacks a current reading. A reading that is taken seldom outlives the connection to its host. */
function unreadHosts(hosts: readonly HostSnapshot[], isRead: (host: HostSnapshot) => boolean): Answer | undefined {
  const unread = hosts.filter(host => current(host.link) === undefined || !isRead(host));
  if (unread.length === hosts.length) return notRead;
  return unread.length === 0 ? undefined : unchecked(`no reading of ${fewNames(unread.map(({name}) => name))}`);
}

const hasNode = ({node}: HostSnapshot) => node !== undefined;

/** What the running PostgreSQL of a node has reported about its setup. */
function runningSetup({postgres, nodeSetup}: HostSnapshot): ServerSetup | undefined {
  return current(postgres) && current(nodeSetup)?.server;
}

/** The answer if the cluster has an archive, and pgaf cannot tell what is in it now. */
function unreadArchive(snapshot: Snapshot): Answer | undefined {
  const {archiveBackups} = snapshot;
  if (problemOf(archiveBackups) !== undefined) return unchecked('the archive does not answer');
  const isArchiving = archivingPrimary(snapshot) !== undefined;
  if (archiveBackups === undefined) return isArchiving ? unchecked('pgaf has not read the archive') : undefined;
  return isArchiving ? undefined : unchecked('no primary archives its WAL now');
}

function afterVmLoss({snapshot, assessment: {verdict, findings}}: SafetyInput): Answer {
  const losesCommits = findings.find(({code, severity}) => code === 'old-start-script' && severity !== 'info');
  const fatal = formatMachineLoss(verdict.fatalMachine) ?? losesCommits?.title;
  if (verdict.writable === false) return gap('the application cannot write now');
  if (fatal !== undefined) return gap(fatal);
  const [unreached] = unreachedNodes(snapshot);
  if (unreached !== undefined) return gap(unreached.fault, 'apply');
  if (verdict.toleratesFailures === 0) return gap('no redundancy: writes may stop');
  const isKnown = verdict.toleratesFailures !== null && verdict.writable === true;
  return isKnown ? good('writes return automatically') : unchecked('the state of the cluster is not known');
}

function afterDeletion({snapshot, now}: SafetyInput): Answer {
  const archiveBackups = unreadArchive(snapshot) === undefined ? snapshot.archiveBackups : undefined;
  const hosts = snapshot.hosts.filter(host => runningSetup(host) !== undefined);
  const reach = undoWindow({...snapshot, hosts, archiveBackups});
  if (reach?.since) return good(`undo reaches back ${age(reach.since, now)}`);
  const unread = unreadArchive(snapshot);
  if (unread !== undefined) return unread;
  if (reach !== undefined) return gap('undo has only the tables of the backups', 'backup');
  if (snapshot.newestBackup === undefined) return notRead;
  return snapshot.localBackups === undefined
    ? gap('undo has no backup to start from', 'backup')
    : unchecked('no node has described its WAL');
}

/** The scheduled work of the leading watcher that has failed. */
export function failedRuns({snapshot}: Pick<SafetyInput, 'snapshot'>): readonly string[] {
  const problems = workingWatchers(snapshot.hosts).flatMap(({lead}) => lead?.problems ?? []);
  return problems.filter(({topic}) => topic !== 'undo').map(({text}) => text);
}

function afterRestore(input: SafetyInput): Answer {
  const {newestBackup, localBackups, archiveBackups} = input.snapshot;
  const [failure] = failedRuns(input);
  if (failure !== undefined) return gap(failure);
  if (newestBackup === undefined) return notRead;
  const unread = unreadArchive(input.snapshot);
  const archived = current(archiveBackups)?.newestAt ?? 0;
  if (archived > (newestBackup ?? 0))
    return unread ?? good(`the archive has a backup from ${age(archived, input.now)} ago`);
  if (newestBackup === null) return unread ?? gap("no backup has the application's data", 'backup');
  if (input.now - newestBackup > oldBackupSeconds * 1000)
    return unread ?? gap(`the newest backup is ${age(newestBackup, input.now)} old`, 'backup');
  const backup = `backup from ${age(newestBackup, input.now)} ago`;
  // The empty backup of a bootstrap proves nothing about the data, or about the time of a restore.
  const isOfEmpty = localBackups?.list?.some(
    ({takenAt, isEmpty}) => isEmpty && takenAt === localBackups.tried?.takenAt,
  );
  const tested = isOfEmpty ? undefined : localBackups?.tried;
  if (tested === undefined) return gap(`${backup}; no restore was ever tested`, 'backup try');
  return good(`${backup}; a test restore took ${duration(tested.seconds)}`);
}

function afterTotalLoss({snapshot, now}: SafetyInput): Answer {
  if (snapshot.newestBackup === undefined) return notRead;
  return unreadArchive(snapshot) ?? copyOutside(snapshot, now);
}

function copyOutside(snapshot: Snapshot, now: number): Answer {
  const archive = current(snapshot.archiveBackups);
  if (archive?.wal?.hole) return gap('the archive has a hole in its WAL', 'archive backup');
  if (archive?.newestAt) return good('the archive has a backup, and the WAL since then');
  if (archive !== undefined) return unchecked('pgaf finds no backup in the archive');
  const copy = outsideCopy(snapshot, now);
  // The timer fetches from the watchers, and protects nothing on one of the VMs.
  const canFetch = workingWatchers(snapshot.hosts).length > 0 && !snapshot.hosts.some(host => host.runsThisProgram);
  const task = canFetch ? 'backup fetch' : undefined;
  if (copy === undefined) return gap('pgaf knows no copy outside them', task);
  const text = `the copy here is ${age(copy.takenAt, now)} old`;
  return copy.isRenewed ? good(`${text}, and renews itself`) : gap(`${text}; nothing has renewed it`, task);
}

function alerting({snapshot, assessment, now}: SafetyInput): Answer {
  const silence = silenceProtection(snapshot, now);
  if (silence !== undefined) return gap(`alerts are ${silence.state.text}`, 'silence off');
  const item = alertProtection(snapshot);
  const failing = assessment.findings.find(({code}) => code === 'receiver-fails');
  if (failing !== undefined) return gap(failing.title);
  if (item === undefined || item.state.text === 'not read') return notRead;
  const {state, brief} = item;
  const {flaw, deliveries} = workingWatchers(snapshot.hosts).find(({lead}) => lead !== undefined)?.lead ?? {};
  const retrying = deliveries?.find(({isRetrying}) => isRetrying);
  if (retrying !== undefined) return gap(`the last alert has not reached ${retrying.name}`);
  if (brief === 'on' && flaw !== undefined) return gap(`an alert may be missed: ${flaw}`);
  if (brief === 'on') return good(`alerts go to ${state.text}`);
  if (snapshot.hasNoReceiver === true) return gap('nobody gets an alert: no receiver is configured', 'edit');
  if (state.tone !== 'warning') return unchecked(`alerts: ${state.text}`);
  return gap(`alerts: ${state.text}`, brief === 'not tested' ? 'apply' : undefined);
}

function routing({assessment: {routers = [], verdict}}: SafetyInput): Answer {
  if (routers.length === 0) return unchecked('no router; the driver must find it');
  if (routers.every(({state}) => state === 'unknown')) return notRead;
  const right = routers.filter(({writes}) => writes !== null && writes === verdict.primary).length;
  const text = `${right} of ${counted(routers.length, 'router')} send writes to ${verdict.primary ?? 'a primary'}`;
  const unread = routers.filter(({state}) => state === 'unknown').map(({host}) => host);
  if (right + unread.length < routers.length) return gap(text);
  return unread.length === 0 ? good(text) : unchecked(`no reading of ${fewNames(unread)}`);
}

/** A disk that will be full within this time is a gap, even if it has much space now. */
const soonSeconds = 14 * 86_400;

function diskSpace(input: SafetyInput): Answer {
  const disks = diskUsages(input);
  const [fullest] = disks.toSorted((one, other) => other.usedPercent - one.usedPercent);
  if (fullest === undefined) return notRead;
  const unread = unreadHosts(
    input.snapshot.hosts.filter(host => hasNode(host) || host.monitor !== undefined),
    host => dataDiskOf(host) !== undefined,
  );
  const never = Number.POSITIVE_INFINITY;
  const [first] = disks.toSorted((one, other) => (one.secondsLeft ?? never) - (other.secondsLeft ?? never) || 0);
  if (first?.secondsLeft === undefined) return unread ?? good(`at most ${fullest.usedPercent} % used`);
  const text = `${first.host} is ${first.usedPercent} % used; at this rate, full in ${duration(first.secondsLeft)}`;
  return first.secondsLeft < soonSeconds ? gap(text, 'disk') : (unread ?? good(text));
}

function pendingUpdates({snapshot: {hosts}, assessment}: SafetyInput): Answer {
  const waiting = hosts.filter(({boot}) => current(boot)?.needsReboot).map(({name}) => name);
  if (waiting.length > 0)
    return gap(`${fewNames(waiting)} ${waiting.length === 1 ? 'needs' : 'need'} a reboot`, 'rolling-restart --reboot');
  const unread = unreadHosts(
    hosts,
    host =>
      current(host.boot)?.needsReboot === false &&
      (!hasNode(host) || runningSetup(host)?.software?.installedAt !== undefined),
  );
  // The findings on old software are left out while the cluster has a problem.
  const hasProblem = assessment.findings.some(({severity}) => severity !== 'info');
  return (
    unread ??
    (hasProblem ? unchecked('another problem comes first') : good('no reboot is pending, and no image is old'))
  );
}

/** While Safety is open, the comparison is repeated after each reading of a setup, so at least every five minutes. */
const driftLastsMs = 600_000;

function settingsDrift({snapshot, drift, assessment, now}: SafetyInput): Answer {
  const unsafe = assessment.findings.find(({code, severity}) => code === 'unsafe-parameter' && severity !== 'info');
  if (unsafe !== undefined) return gap(unsafe.title);
  if (drift === undefined || (drift.ok && now - drift.value.at > driftLastsMs)) return notRead;
  if (!drift.ok) return gap(drift.problem.message, 'edit');
  const {nodes, count} = drift.value;
  const rows = parameterRows(nodes);
  const cells = rows.flatMap(row => row.cells);
  const [drifted, pending] = [cells.filter(each => each.isDrifted), cells.filter(each => each.isPending)];
  const named = (some: typeof cells) =>
    (['name', 'node'] as const).map(key => fewNames([...new Set(some.map(each => each[key]))])).join(' on ');
  if (drifted.length > 0)
    return gap(
      `${named(drifted)}: not as configured`,
      drifted.every(each => each.needsRestart) ? 'apply --rolling' : 'apply',
    );
  if (pending.length > 0) return gap(`a restart is pending for ${named(pending)}`, restartTask(rows));
  if (nodes.length < assessment.nodes.length)
    return unchecked(`only ${nodes.length} of ${counted(assessment.nodes.length, 'node')} have answered`);
  const unread = unreadHosts(
    snapshot.hosts.filter(hasNode),
    host => runningSetup(host)?.parameters.fsync !== undefined,
  );
  return (
    unread ??
    good(count === 0 ? 'no node has an unsafe parameter' : 'all nodes are as configured; no parameter is unsafe')
  );
}
