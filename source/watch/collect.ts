import {isDeepStrictEqual} from 'node:util';
import {peerRetransmissions} from '../cluster/load/packet-loss.ts';
import {poolQueueOf} from '../cluster/readings/containers/router-reading.ts';
import {clusterNoteOf} from '../cluster/readings/notes/cluster-note.ts';
import {current, latest, problemOf, type Sample} from '../cluster/sample.ts';
import type {MonitorReading} from '../cluster/servers/monitor-reading.ts';
import type {HostSnapshot, Snapshot} from '../cluster/snapshot.ts';
import type {ClusterConfiguration, HostConfiguration} from '../config/configuration.ts';
import {followRecovery} from '../config/follow-recovery.ts';
import {stateFolder} from '../config/state-files.ts';
import {lockFormation} from '../monitor/formation-lock.ts';
import {lockHolder} from '../monitor/hold-lock.ts';
import {watchMonitor} from '../monitor/monitor.ts';
import {watchRefusals} from '../monitor/refusals.ts';
import {bad, needsAnswer} from '../outcome/outcome.ts';
import {recordingFolder} from '../recording/recording-files.ts';
import {pollScheduleOf} from '../scheduling/poll-schedule.ts';
import {poll} from '../scheduling/poller.ts';
import {connectionSlots} from '../scheduling/slots.ts';
import {withinMs} from '../scheduling/timer.ts';
import type {Collector, CollectorEnvironment} from './collector.ts';
import {firstSnapshot, ownAddresses, withoutMonitor} from './first-snapshot.ts';
import {HeadStart} from './head-start.ts';
import {probePlanner} from './host/probe-reading.ts';
import {watchHost} from './host/watch-host.ts';
import {measureLoad, measureRates} from './measure-load.ts';
import {monitorOptions} from './monitor-options.ts';
import {noteDelays} from './note-delays.ts';
import {savedLoads} from './saved-load.ts';
import {answerMs, isIdentified, isSettled, until} from './settled.ts';
import {addressesOf, watchAddresses} from './watch-addresses.ts';
import {watchArchive} from './watch-archive.ts';
import {watchBackups} from './watch-backups.ts';
import {watchLogin} from './watch-login.ts';
import {watchPorts} from './watch-ports.ts';
import {isWatchedAlike} from './watched-alike.ts';

const maximumEvents = 2000;
const maximumMessages = 500;
/** The time between two looks at who gets the messages about the cluster. */
const alertingEveryMs = 5000;
/** A login includes the user's answer about a new host key. */
const loginMs = 600_000;

/** Starts all pollers of a cluster. */
export function collect(cluster: ClusterConfiguration, environment: CollectorEnvironment): Collector {
  const listeners = new Set<(urgent: boolean) => void>();
  /** Resolves when the collector is closed, which ends all waits. */
  const over = Promise.withResolvers<void>();
  let snapshot = firstSnapshot(cluster, environment.readOnly, ownAddresses());
  let pendingNotification: NodeJS.Immediate | undefined;
  let urgency = false;

  const notify = () => {
    if (pendingNotification === undefined) return;
    clearImmediate(pendingNotification);
    pendingNotification = undefined;
    const urgentNow = urgency;
    urgency = false;
    for (const listener of listeners) listener(urgentNow);
  };
  const change = (more: Partial<Snapshot>, urgent = false) => {
    snapshot = {...snapshot, ...more};
    urgency ||= urgent;
    pendingNotification ??= setImmediate(notify);
  };
  const delays = noteDelays(environment.now, environment.round);
  const changeHost = (name: string, more: Partial<HostSnapshot>) => {
    const place = snapshot.hosts.findIndex(host => host.name === name);
    const before = snapshot.hosts[place];
    if (before === undefined) return;
    // A new list of sessions is urgent, because sessions are read only while the user is waiting for them.
    const urgent =
      'nodeSessions' in more ||
      'monitorSessions' in more ||
      hasTurned(before.postgres, more.postgres) ||
      hasTurned(before.containers, more.containers);
    change({hosts: snapshot.hosts.with(place, {...before, ...more, ...delays.ofHost(before, more)})}, urgent);
  };

  const withTime = () => {
    const time = environment.time?.();
    if (time !== undefined && time !== snapshot.time) snapshot = {...snapshot, time};
    return snapshot;
  };

  const monitorFirst = new HeadStart();
  if (environment.once === true) monitorFirst.monitorSpoke();
  const turns = environment.turns ?? connectionSlots();
  const folder = recordingFolder(stateFolder(process.env), cluster.name);
  const loads = {
    // A simulated cluster begins afresh each time.
    usual: savedLoads(environment.time === undefined ? folder : undefined, environment.now),
    learn(file: string): void {
      loads.usual.merge(file);
      for (const host of hosts) host.hint({kind: 'usual-changed'});
    },
    poolQueue: () =>
      poolQueueOf(
        snapshot.hosts.map(({routing}) => routing),
        environment.now(),
      ),
    resentElsewhere: (own: string) => peerRetransmissions(snapshot.hosts, own, environment.now()),
  };
  const probePlan = probePlanner(() => snapshot, environment);
  const startHost = (configuration: HostConfiguration, place: number) =>
    watchHost(
      configuration,
      {
        ...environment,
        turns,
        loads,
        probePlan,
        schedule: pollScheduleOf(place, environment.round),
        cluster: {name: cluster.name, folder: cluster.bootstrap.folder},
      },
      monitorFirst,
      {
        seen: () => snapshot.hosts.find(({name}) => name === configuration.name),
        change: more => changeHost(configuration.name, more),
      },
    );
  const hosts = cluster.hosts.map(startHost);
  const startMonitor = () => {
    const monitorHost = hosts.find(host => host.configuration.monitor !== undefined);
    const options = monitorHost && monitorOptions(monitorHost, hosts, cluster, environment);
    const refusals = options && watchRefusals(options, found => change({refusals: found}));
    const monitor =
      options &&
      watchMonitor(
        {
          ...options,
          schedule: pollScheduleOf(0, environment.round),
          wantsHolder: environment.wantsHolder,
          lastLogin: environment.lastLogin,
        },
        ({reading, newEvents, newMessages: messages, isAnother, lockedBy, lockedFor}) => {
          if (monitorHost?.configuration.monitor === undefined) return;
          monitorFirst.monitorSpoke();
          refusals?.see(reading);
          const {events, monitorMessages} = isAnother ? {events: [], monitorMessages: []} : snapshot;
          if (namesOtherNodes(snapshot.monitor, reading)) for (const host of hosts) host.hint({kind: 'other-nodes'});
          const isOtherLock = lockedBy !== snapshot.lockedBy || lockedFor !== snapshot.lockedFor;
          const urgent =
            newEvents.length > 0 ||
            messages.length > 0 ||
            isOtherLock ||
            'error' in reading !== 'error' in (snapshot.monitor ?? reading);
          change(
            {
              monitor: reading,
              hosts: delays.afterMonitor(snapshot, reading),
              ...(isOtherLock ? {lockedBy, lockedFor} : {}),
              events: newEvents.length === 0 ? events : [...events, ...newEvents].slice(-maximumEvents),
              monitorMessages:
                messages.length === 0 ? monitorMessages : [...monitorMessages, ...messages].slice(-maximumMessages),
            },
            urgent,
          );
          // Notify the listeners of the monitor's news at once, without waiting for the other connections.
          if (urgent) queueMicrotask(notify);
        },
      );
    return {options, refusals, monitor};
  };
  let {options, refusals, monitor} = startMonitor();
  /** Another monitor must not show the reading of the former one. */
  const restartMonitor = (isSame: boolean) => {
    refusals?.close();
    void monitor?.close();
    change({...(!isSame && {monitor: undefined}), events: [], monitorMessages: []}, true);
    ({options, refusals, monitor} = startMonitor());
    if (options === undefined) change({monitor: withoutMonitor(environment.now())});
  };
  const hasSameMonitor = () =>
    hosts.find(host => host.configuration.monitor !== undefined)?.connection === options?.host;
  let noteSerial = 0;
  // This listener comes first, so that no other one sees the note together with the lost monitor.
  listeners.add(() => {
    const note = clusterNoteOf(snapshot);
    if (note.serial === noteSerial) return;
    noteSerial = note.serial;
    followRecovery(cluster, note);
    if (hasSameMonitor()) return;
    for (const host of hosts) host.followMonitor();
    restartMonitor(false);
  });
  if (options === undefined) {
    monitorFirst.monitorSpoke();
    change({monitor: withoutMonitor(environment.now())});
  }

  const {lastBackup} = environment;
  const alerting =
    environment.alerting &&
    poll({
      read: environment.alerting,
      firstMs: 0,
      restMs: () => alertingEveryMs,
      deliver({hasNoReceiver, failingReceivers, alerts}) {
        const before = [snapshot.hasNoReceiver, snapshot.failingReceivers, snapshot.alerts];
        if (!isDeepStrictEqual([hasNoReceiver, failingReceivers, alerts], before))
          change({hasNoReceiver, failingReceivers, alerts});
      },
    });
  const backups =
    lastBackup &&
    watchBackups(lastBackup, found => {
      const {newestBackup, localBackups, backupDoubts} = snapshot;
      if (!isDeepStrictEqual(found, {newestBackup, localBackups, backupDoubts})) change(found, true);
    });
  if (backups !== undefined) listeners.add(() => backups.see(snapshot));
  const archive = lastBackup && watchArchive(hosts, environment.now, archiveBackups => change({archiveBackups}));
  if (archive !== undefined) listeners.add(() => archive.see(snapshot));

  const logins =
    cluster.application && watchLogin(cluster.application.url.environment, environment, login => change({login}));

  const startKnocks = () => {
    const addresses = addressesOf(cluster);
    const {closedAddresses: _, ...others} = snapshot;
    snapshot = addresses.length === 0 ? others : {...others, closedAddresses: null};
    return addresses.length === 0
      ? undefined
      : watchAddresses(addresses, {folder, now: environment.now}, closedAddresses => {
          if (!isDeepStrictEqual(closedAddresses, snapshot.closedAddresses)) change({closedAddresses});
        });
  };
  let knocks = startKnocks();

  const ports = watchPorts(
    hosts,
    () => snapshot,
    environment,
    closed => {
      if (!isDeepStrictEqual(closed, snapshot.closedPorts ?? []))
        change({closedPorts: closed.length === 0 ? undefined : closed});
    },
  );

  /** Resolves at the next answer of the monitor. */
  const nextReading = () => {
    const {promise, resolve} = Promise.withResolvers<void>();
    const before = snapshot.monitor;
    const onReading = () => {
      if (snapshot.monitor === before || current(snapshot.monitor) === undefined) return;
      listeners.delete(onReading);
      resolve();
    };
    listeners.add(onReading);
    return promise;
  };
  const keepLock = lockHolder(nextReading);

  async function follow({formation, bootstrap, hosts: wanted}: ClusterConfiguration): Promise<void> {
    const kept = hosts.filter(host => wanted.some(each => isWatchedAlike(host.configuration, each)));
    const keptAs = (name: string) => kept.find(host => host.configuration.name === name);
    const gone = hosts.filter(host => !kept.includes(host));
    for (const host of gone) host.stop();
    // A recovery changes the entries in place, so they are not shared with the caller.
    const entries = wanted.map(each => keptAs(each.name)?.configuration ?? structuredClone(each));
    Object.assign(cluster, {formation, bootstrap, hosts: entries});
    const seen = firstSnapshot(cluster, environment.readOnly, ownAddresses()).hosts.map(
      unread => snapshot.hosts.find(({name}) => name === unread.name && keptAs(name)) ?? unread,
    );
    change({cluster: {...snapshot.cluster, formation}, hosts: seen, closedPorts: undefined}, true);
    hosts.splice(0, hosts.length, ...entries.map((each, place) => keptAs(each.name) ?? startHost(each, place)));
    restartMonitor(hasSameMonitor() && formation === options?.formation);
    knocks?.close();
    knocks = startKnocks();
    await Promise.all(gone.map(host => host.connection.close()));
    await until(() => snapshot.hosts.every(({link}) => link !== undefined), loginMs, listeners, over.promise);
    await until(() => isSettled(snapshot) && isIdentified(snapshot), answerMs, listeners, over.promise);
  }

  return {
    follow,
    startedAt: environment.now(),
    snapshot: withTime,
    host: name => hosts.find(host => host.configuration.name === name)?.connection,
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    settled: (deadlineMs, isEnough) =>
      until(() => isSettled(snapshot) || isEnough?.(snapshot) === true, deadlineMs, listeners, over.promise),
    identified: deadlineMs =>
      until(() => isSettled(snapshot) && isIdentified(snapshot), deadlineMs, listeners, over.promise),
    retryNow(asking) {
      for (const {connection} of hosts) {
        const problem = problemOf(connection.link());
        if (problem !== undefined && (asking || !needsAnswer.includes(problem.kind))) connection.retryNow();
      }
      if (snapshot.monitor !== undefined && 'error' in snapshot.monitor) monitor?.refresh();
    },
    refresh() {
      for (const host of hosts) host.refresh();
      backups?.refresh();
      monitor?.refresh();
    },
    readSizes: name => hosts.find(({configuration}) => configuration.name === name)?.hint({kind: 'sizes-due'}),
    readSetup: () => Promise.all(hosts.map(host => host.readSetup())),
    async lookAgain(pauseMs) {
      // A failed probe counts only if its peer answers afterwards.
      const probed = Promise.race([over.promise, Promise.all(hosts.map(host => host.probe()))]);
      await Promise.all([withinMs(over.promise, pauseMs), probed]);
      const isRetried = () =>
        !isFirstTimeout(snapshot.monitor) || current(snapshot.hosts.find(host => host.monitor)?.link) === undefined;
      const retried = until(isRetried, answerMs, listeners, over.promise);
      await Promise.race([over.promise, Promise.all([retried, ...hosts.map(host => host.lookAgain())])]);
    },
    measureLoad: () => measureLoad(hosts, () => snapshot, over.promise),
    measureRates: looked => measureRates(hosts, () => snapshot, looked, over.promise),
    tryPorts: ports.tryOnce,
    readMachines: () => Promise.all(hosts.map(host => host.readMachine())),
    sessions: {
      want(wanted) {
        for (const host of hosts) host.sessions.want(wanted);
      },
      read: name =>
        Promise.all(
          hosts
            .filter(host => (name ?? host.configuration.name) === host.configuration.name)
            .map(host => host.sessions.read()),
        ),
      ask: async (name, statement) =>
        hosts.find(host => host.configuration.name === name)?.sessions.ask(statement) ??
        bad('configuration', `host ${name} is not in the configuration`),
    },
    setReadOnly: readOnly => change({cluster: {...snapshot.cluster, readOnly}}),
    lock(operator, work, onTaken = () => undefined) {
      return keepLock(
        async () => (options === undefined ? {kind: 'unknown'} : lockFormation(options, operator, work)),
        onTaken,
      );
    },
    async close() {
      over.resolve();
      monitorFirst.close();
      for (const watch of [alerting, backups, archive, logins, knocks, ports, refusals]) watch?.close();
      for (const host of hosts) host.stop();
      await monitor?.close();
      await Promise.all(hosts.map(host => host.connection.close()));
      listeners.clear();
    },
  };
}

/** One timeout may be that of a busy machine or a slow link, so the retry is worth waiting for. */
function isFirstTimeout(sample: Snapshot['monitor']): boolean {
  return sample !== undefined && 'error' in sample && sample.error.kind === 'timeout' && sample.since === undefined;
}

/** Whether the monitor's set of nodes has changed since the last reading. */
function namesOtherNodes(before: Sample<MonitorReading> | undefined, now: Sample<MonitorReading>): boolean {
  const ids = (reading: MonitorReading | undefined) => reading?.nodes.map(node => node.id).join();
  const [old, next] = [ids(latest(before)?.value), ids(current(now))];
  return old !== undefined && next !== undefined && old !== next;
}

/** Whether a source has changed from working to failing, or from failing to working. */
function hasTurned(before: Sample<unknown> | undefined, now: Sample<unknown> | undefined): boolean {
  return before !== undefined && now !== undefined && 'error' in before !== 'error' in now;
}
