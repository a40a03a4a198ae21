import {archivingPrimary} from '../../cluster/readings/backups/archiving-primary.ts';
import {undoWindow} from '../../cluster/readings/backups/undo-window.ts';
import type {RouterAssessment} from '../../cluster/readings/containers/router-reading.ts';
import {workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import {formatTimeLeft, silenceInForce} from '../../cluster/readings/notes/silence.ts';
import {awaitsWatcher} from '../../cluster/readings/timing/silent-part.ts';
import {current, latest} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {duration} from '../../text/duration.ts';

type ProtectionState = {text: string; tone?: 'warning' | 'dim' | false};

/** One thing that protects the cluster, or does not: `backup` and `5 h ago, tested`. `brief` is the state for a narrow window. */
export type ProtectionItem = {name: string; state: ProtectionState; brief?: string};

const notRead: ProtectionState = {text: 'not read'};

/** How many routers run, and to which node they send writes. Undefined without routers. */
export function routerProtection(routers: readonly RouterAssessment[]): ProtectionItem | undefined {
  if (routers.length === 0) return undefined;
  if (routers.every(({state}) => state === 'unknown')) return {name: 'routers', state: notRead};
  const targets = routers.flatMap(({writes}) => writes ?? []);
  const running = routers.filter(({state}) => state === 'running').length;
  // Without a primary no router has a node, although they all work.
  const count = `${targets.length === 0 ? running : targets.length} of ${routers.length}`;
  const text = running === 0 ? count : `${count} → ${[...new Set(targets)].join(', ') || 'no node'}`;
  return {name: 'routers', state: {text, tone: targets.length < routers.length && 'warning'}, brief: count};
}

/** The age of the newest backup, and whether one has passed a test restore. Undefined until pgaf has looked for backups. */
export function backupProtection(
  {newestBackup, localBackups, archiveBackups, hosts}: Snapshot,
  now: number,
): ProtectionItem | undefined {
  const ago = (at: number) => `${age(at, now)} ago`;
  const {checkedAt, tried} = localBackups ?? {};
  const archived = latest(archiveBackups)?.value.newestAt;
  if (typeof archived === 'number' && archived > (checkedAt ?? 0))
    return {name: 'backup', state: {text: `${ago(archived)} by pgBackRest`}, brief: ago(archived)};
  if (checkedAt !== undefined) {
    const which = tried === undefined || tried.takenAt >= checkedAt ? '' : ` one from ${ago(tried.takenAt)}`;
    const testRestore = tried === undefined ? 'not tested' : `tested${which}: restored in ${duration(tried.seconds)}`;
    return {name: 'backup', state: {text: `${ago(checkedAt)}, ${testRestore}`}, brief: ago(checkedAt)};
  }
  if (typeof newestBackup === 'number')
    return {
      name: 'backup',
      state: {text: `${ago(newestBackup)}, not verified`, tone: 'warning'},
      brief: 'not verified',
    };
  if (newestBackup === undefined) return undefined;
  const awaitsSetup = hosts.some(
    ({postgres, nodeSetup}) => current(postgres)?.inRecovery === false && nodeSetup === undefined,
  );
  const awaitsArchive = archiveBackups === undefined && (awaitsSetup || archivingPrimary({hosts}) !== undefined);
  return {name: 'backup', state: awaitsArchive ? notRead : {text: 'none here', tone: 'warning'}};
}

/** How far back an undo reaches. */
export function undoProtection(snapshot: Snapshot, now: number): ProtectionItem | undefined {
  const reach = undoWindow(snapshot);
  if (reach === undefined) return undefined;
  const tone = reach.isEnding && 'warning';
  if (reach.since === null) return {name: 'undo', state: {text: 'none', tone}};
  return {name: 'undo', state: {text: `${age(reach.since, now)} back`, tone}, brief: age(reach.since, now)};
}

/** An age without seconds, which would cause a redraw every second. */
export function age(at: number, now: number): string {
  return now - at < 120_000 ? '<2 min' : duration((now - at) / 1000);
}

/** A silence that lasts. */
export function silenceProtection(snapshot: Snapshot, now: number): ProtectionItem | undefined {
  const silence = silenceInForce(snapshot, now);
  if (silence === undefined) return undefined;
  const brief = `SILENCED ${formatTimeLeft(silence, snapshot, now)}`;
  return {
    name: 'alerts',
    state: {text: `SILENCED for ${formatTimeLeft(silence, snapshot, now)} by ${silence.by}`, tone: 'warning'},
    brief,
  };
}

/** Who gets the messages of `pgaf serve`. pgaf knows only of the watchers, and of a `pgaf serve` on this machine. */
export function alertProtection({
  hasNoReceiver,
  failingReceivers = [],
  alerts,
  hosts,
}: Snapshot): ProtectionItem | undefined {
  const name = 'alerts';
  const leader = workingWatchers(hosts).find(({lead}) => lead !== undefined);
  if (hasNoReceiver === true) return {name, state: {text: 'none', tone: 'warning'}};
  if ([...failingReceivers, ...(leader?.lead?.failingReceivers ?? [])].length > 0)
    return {name, state: {text: 'fail', tone: 'warning'}};
  if (alerts === undefined) return undefined;
  const receivers = alerts.receivers.join(', ');
  if (receivers === '') return {name, state: {text: 'off'}};
  if (leader?.lead?.isUntested === true)
    return {name, state: {text: 'not tested: pgaf apply', tone: 'warning'}, brief: 'not tested'};
  if (leader !== undefined) return {name, state: {text: `${receivers} from ${leader.host}`}, brief: 'on'};
  if (!alerts.isServed && hosts.some(({watcher}) => watcher !== undefined))
    return {name, state: hosts.some(awaitsWatcher) ? notRead : {text: 'no watcher leads', tone: 'warning'}};
  return alerts.isServed
    ? {name, state: {text: receivers}, brief: 'on'}
    : {name, state: {text: `${receivers}, no pgaf serve here`}, brief: 'not from here'};
}
