import {assessLoad} from '../../cluster/load/assess-load.ts';
import {emptyMemory, withCounters, withMoment} from '../../cluster/load/load-memory.ts';
import {packetLossThreshold} from '../../cluster/load/packet-loss.ts';
import {usualKey} from '../../cluster/load/usual-load.ts';
import {scarceResourcesOn} from '../../cluster/readings/machine/scarce-resources.ts';
import {current} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {watchConsumers} from '../../docker/machine/resource-consumers.ts';
import {watcherState} from '../../docker/watcher/watcher-volume.ts';
import {watchCounters} from '../../postgres/load/watch-counters.ts';
import {recordingFolder} from '../../recording/recording-files.ts';
import {loadFileName} from '../saved-load.ts';
import {type HostReading, nodeOn} from './host-reading.ts';

/** The counters are read for this long after the last sign of a client. A server that nobody uses costs nothing. */
const usedForMs = 60_000;
/** The pause between them while the node looks slow or is hardly known, while it works as usual, and while its clients only wait. */
const pausesMs = {eager: 5000, calm: 15_000, idle: 45_000};
/** The load of a node without any work is the same in every second. It is judged only this often. */
const idleMs = 5000;

/** Turns the samples of a node into its load. */
export const nodeLoad: HostReading = {
  isWanted: place => nodeOn(place) !== undefined,
  start(place) {
    const {host, clock, report, loads, seen} = place;
    const node = nodeOn(place);
    if (node === undefined) return undefined;
    let memory = emptyMemory;
    let key = '';
    let [usedAt, workedAt, judgedAt] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY];
    let pace: keyof typeof pausesMs = 'idle';
    // Only a comparison of all nodes shows whose network loses the packets.
    const isLossSeen = () => {
      const {parts, isWhole} = loads.resentElsewhere(host.name);
      return isWhole && Math.max(current(seen()?.load)?.resentPart ?? 0, ...parts) >= packetLossThreshold;
    };
    const judge = () => {
      const at = clock.now();
      const judged = assessLoad(memory, loads.usual.get(key), at, loads.resentElsewhere(host.name));
      const isEager = judged.load.isSuspect || isLossSeen() || judged.usual.tally.server.seconds < 20;
      const next = at - workedAt > usedForMs ? 'idle' : isEager ? 'eager' : 'calm';
      if (pausesMs[next] < pausesMs[pace]) counters.readWithin(1500);
      [memory, pace, judgedAt] = [judged.memory, next, at];
      loads.usual.set(key, judged.usual);
      report({load: {value: judged.load, at, source: `psql ${node.container}@${host.name}`}});
    };
    const counters = watchCounters(
      node,
      {
        pauseMs: () => pausesMs[pace],
        isUsual: id => loads.usual.get(key).tally.statements.has(id),
        owner: place.sessions.owner,
        isWanted: () => (!place.once || place.measuresLoad) && clock.now() - usedAt < usedForMs && hasDiskSpace(seen()),
      },
      reading => {
        memory = withCounters(memory, reading, loads.usual.get(key), clock.now());
        if (place.measuresLoad && key !== '') judge();
      },
    );
    return {
      close: counters.close,
      see({postgres}) {
        const reading = current(postgres);
        if (reading === undefined) return;
        key = usualKey(reading, host.name);
        memory = withMoment(memory, reading, reading.inRecovery ? noQueue : loads.poolQueue(), clock.now());
        const {at = 0, groups = [], commits = 0, pool} = memory.moments.at(-1) ?? {};
        if (groups.length + commits + (pool?.clients ?? 0) > 0 || (reading.inRecovery && isLossSeen())) workedAt = at;
        if (workedAt === at || current(seen()?.seldom)?.clients?.sessions?.length) usedAt = at;
        if (place.measuresLoad || at - workedAt < usedForMs || Math.abs(at - judgedAt) >= idleMs) judge();
        counters.see();
      },
      hear({kind}) {
        if (kind === 'counters-due' && hasDiskSpace(seen())) counters.refresh();
        if (kind === 'usual-changed' && key !== '') judge();
      },
    };
  },
};

/** Asks the watcher of a host what is usual, and whether it sees a slowdown. */
export const watcherLoad: HostReading = {
  isWanted: ({watcher}) => watcher !== undefined,
  start({host, docker, watcher = '', cluster, loads}) {
    const closing = new AbortController();
    const argv = dockerExec(docker, watcher, ['cat', `${recordingFolder(watcherState, cluster.name)}/${loadFileName}`]);
    void host
      .run(argv, {deadlineMs: 15_000, signal: closing.signal})
      .then(ran => ran.ok && loads.learn(ran.value.stdout));
    return {close: () => closing.abort()};
  },
};

const noQueue = {clients: 0, seconds: 0};

/** The session of a reading must not take one of the last connections, which pg_autoctl needs. */
function hasDiskSpace(host: HostSnapshot | undefined): boolean {
  const {used = 0, allowed = 0} = current(host?.postgres)?.activity?.connections ?? {};
  return used < allowed;
}

/** Asks who takes the resources of a host, while one is scarce. */
export const consumers: HostReading = {
  isWanted: (_place, seen) => scarceResourcesOn(seen).length > 0,
  start({host, clock, report, seen}) {
    const answered = Promise.withResolvers<void>();
    const lacksSpace = () => {
      const now = seen();
      return now !== undefined && scarceResourcesOn(now).includes('space');
    };
    const watch = watchConsumers(host, clock, lacksSpace, sample => {
      report({takers: sample});
      answered.resolve();
    });
    return {
      lookAgain: () => answered.promise,
      close() {
        answered.resolve();
        watch.close();
      },
    };
  },
};
