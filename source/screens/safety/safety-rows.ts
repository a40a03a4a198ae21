import type {Finding} from '../../cluster/assessment.ts';
import type {FindingCode} from '../../cluster/codes/finding-code.ts';
import {archivingPrimary} from '../../cluster/readings/backups/archiving-primary.ts';
import {outsideCopy} from '../../cluster/readings/backups/outside-copy.ts';
import {undoWindow} from '../../cluster/readings/backups/undo-window.ts';
import {workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import {current, latest} from '../../cluster/sample.ts';
import {formatMachineLoss} from '../../cluster/verdict/fatal-loss.ts';
import {diskUsages} from '../../console/disk/disk-usage.ts';
import {type SafetyTopic, safetyTopics} from '../../console/safety/safety-screen.ts';
import type {ConsoleState} from '../../console/store.ts';
import {duration} from '../../text/duration.ts';
import {counted, fewNames} from '../../text/words.ts';
import {age, alertProtection, silenceProtection} from '../cluster/protection-text.ts';

export type SafetyInput = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now' | 'earlierSizes' | 'drift' | 'timeline'>;

/** `unknown`: pgaf has not read what the answer needs, or the cluster has no such part. */
type Answer = {level: 'good' | 'gap' | 'unknown'; text: string};

/** One row of Safety: what happens under a condition. `findings` are those that concern it. */
export type SafetyRow = Answer & {id: SafetyTopic; condition: string; findings: readonly Finding[]};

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
  ],
  undo: ['undo-ends'],
  restore: ['backup-failed-trial', 'no-backup'],
  outside: ['archive-hole', 'no-base-backup', 'archiving-fails'],
  alerts: ['receiver-fails', 'no-alerts', 'watcher-down'],
  routers: ['no-router', 'router-down', 'router-disagrees', 'pool-stopped'],
  disk: ['R32', 'slot-keeps-wal', 'read-only-disk'],
  updates: ['old-start-script', 'certificate-expires', 'versions-differ', 'old-image', 'support-ends'],
  drift: ['would-not-start', 'would-lock-out', 'differs-from-primary', 'not-in-effect'],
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
const gap = (text: string): Answer => ({level: 'gap', text});
const unknown = (text: string): Answer => ({level: 'unknown', text});
const notRead = unknown('not read yet');

export function safetyRows(input: SafetyInput): readonly SafetyRow[] {
  return safetyTopics.map(({id, condition}) => {
    const findings = input.assessment.findings.filter(({code}) => codesOf[id].includes(code));
    const read = answers[id](input);
    const answer = read === notRead ? unreadAnswer(input) : read;
    const [first] = findings;
    return {id, condition, findings, ...(answer.level === 'gap' || first === undefined ? answer : gap(first.title))};
  });
}

/** A simulated cluster and a recording never get some readings. */
function unreadAnswer({snapshot, timeline}: SafetyInput): Answer {
  if (timeline !== undefined) return unknown('not recorded');
  return snapshot.time === undefined ? notRead : unknown('not simulated');
}

function afterVmLoss({assessment: {verdict, findings}}: SafetyInput): Answer {
  const losesCommits = findings.find(({code, severity}) => code === 'old-start-script' && severity !== 'info');
  const fatal = formatMachineLoss(verdict.fatalMachine) ?? losesCommits?.title;
  if (verdict.writable === false) return gap('the application cannot write now');
  if (fatal !== undefined) return gap(fatal);
  if (verdict.toleratesFailures === null) return unknown('not known now');
  return verdict.toleratesFailures > 0 ? good('writes return automatically') : gap('no redundancy: writes may stop');
}

function afterDeletion({snapshot, now}: SafetyInput): Answer {
  const reach = undoWindow(snapshot);
  if (reach?.since) return good(`undo reaches back ${age(reach.since, now)}`);
  if (reach !== undefined) return gap('undo has only the tables of the backups');
  if (snapshot.newestBackup === undefined) return notRead;
  return snapshot.localBackups === undefined ? gap('undo has no backup to start from') : unknown('not known now');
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
  const archived = latest(archiveBackups)?.value.newestAt ?? 0;
  if (archived > (newestBackup ?? 0)) return good(`the archive has a backup from ${age(archived, input.now)} ago`);
  if (newestBackup === null) return gap("no backup has the application's data");
  const backup = `backup from ${age(newestBackup, input.now)} ago`;
  // The empty backup of a bootstrap proves nothing about the data, or about the time of a restore.
  const isOfEmpty = localBackups?.list?.some(
    ({takenAt, isEmpty}) => isEmpty && takenAt === localBackups.tried?.takenAt,
  );
  const tested = isOfEmpty ? undefined : localBackups?.tried;
  if (tested === undefined) return gap(`${backup}; no restore was ever tested`);
  return good(`${backup}; a test restore took ${duration(tested.seconds)}`);
}

function afterTotalLoss({snapshot, now}: SafetyInput): Answer {
  if (snapshot.newestBackup === undefined) return notRead;
  const archive = latest(snapshot.archiveBackups)?.value;
  if (archive?.newestAt) return good('the archive has a backup, and the WAL since then');
  if (archivingPrimary(snapshot) !== undefined) return unknown('pgaf has not read the archive');
  const copy = outsideCopy(snapshot, now);
  if (copy === undefined) return gap('pgaf knows no copy of the data outside them');
  const text = `the copy here is ${age(copy.takenAt, now)} old`;
  return copy.isRenewed ? good(`${text}, and renews itself`) : gap(`${text}; nothing has renewed it`);
}

function alerting({snapshot, assessment, now}: SafetyInput): Answer {
  const silence = silenceProtection(snapshot, now);
  if (silence !== undefined) return gap(`alerts are ${silence.state.text}`);
  const item = alertProtection(snapshot);
  const failing = assessment.findings.find(({code}) => code === 'receiver-fails');
  if (failing !== undefined) return gap(failing.title);
  if (item === undefined || item.state.text === 'not read') return notRead;
  const {state, brief} = item;
  if (brief === 'on') return good(`alerts go to ${state.text}`);
  if (snapshot.hasNoReceiver === true) return gap('nobody gets an alert: no receiver is configured');
  return state.tone === 'warning' ? gap(`alerts: ${state.text}`) : unknown(`alerts: ${state.text}`);
}

function routing({assessment: {routers = [], verdict}}: SafetyInput): Answer {
  if (routers.length === 0) return unknown('no router on the VMs: the driver must find it');
  if (routers.every(({state}) => state === 'unknown')) return notRead;
  const right = routers.filter(({writes}) => writes !== null && writes === verdict.primary).length;
  const text = `${right} of ${counted(routers.length, 'router')} send writes to ${verdict.primary ?? 'a primary'}`;
  return right === routers.length ? good(text) : gap(text);
}

/** A disk that will be full within this time is a gap, even if it has much space now. */
const soonSeconds = 14 * 86_400;

function diskSpace(input: SafetyInput): Answer {
  const disks = diskUsages(input);
  const [fullest] = disks.toSorted((one, other) => other.usedPercent - one.usedPercent);
  if (fullest === undefined) return notRead;
  const never = Number.POSITIVE_INFINITY;
  const [first] = disks.toSorted((one, other) => (one.secondsLeft ?? never) - (other.secondsLeft ?? never) || 0);
  if (first?.secondsLeft === undefined) return good(`at most ${fullest.usedPercent} % used`);
  const text = `${first.host} is ${first.usedPercent} % used; at this rate, full in ${duration(first.secondsLeft)}`;
  return first.secondsLeft < soonSeconds ? gap(text) : good(text);
}

function pendingUpdates({snapshot: {hosts}}: SafetyInput): Answer {
  const waiting = hosts.filter(({boot}) => current(boot)?.needsReboot).map(({name}) => name);
  if (waiting.length > 0) return gap(`${fewNames(waiting)} ${waiting.length === 1 ? 'needs' : 'need'} a reboot`);
  const isRead = hosts.some(({nodeSetup}) => latest(nodeSetup) !== undefined);
  return isRead ? good('no reboot is pending, and no image is old') : notRead;
}

function settingsDrift({drift, assessment}: SafetyInput): Answer {
  if (drift === undefined) return notRead;
  if (!drift.ok) return gap(drift.problem.message);
  const {nodes, count} = drift.value;
  const differing = nodes.filter(({differences}) => differences.length > 0);
  const names = [...new Set(differing.flatMap(({differences}) => differences.map(({name}) => name)))];
  if (names.length > 0)
    return gap(`${fewNames(names)} on ${fewNames(differing.map(({node}) => node))}: not as configured`);
  if (nodes.length < assessment.nodes.length)
    return unknown(`only ${nodes.length} of ${counted(assessment.nodes.length, 'node')} have answered`);
  return good(count === 0 ? 'the standbys agree with the primary' : 'all nodes have the configured parameters');
}
