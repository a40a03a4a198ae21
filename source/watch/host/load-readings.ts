import {judgeLoad} from '../../cluster/load/judge-load.ts';
import {emptyMemory, withCounters, withMoment} from '../../cluster/load/load-memory.ts';
import {usualKey} from '../../cluster/load/usual-load.ts';
import {scarceOn} from '../../cluster/readings/scarce.ts';
import {current} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {watchTakers} from '../../docker/takers.ts';
import {watchCounters} from '../../postgres/load/watch-counters.ts';
import {type HostReading, nodeOn} from './host-reading.ts';

/** The counters are read for this long after the last sign of a client. A server that nobody uses costs nothing. */
const usedForMs = 60_000;

/** Turns the samples of a node into its load. */
export const nodeLoad: HostReading = {
  isWanted: place => nodeOn(place) !== undefined,
  start(place) {
    const {host, clock, report, loads, seen} = place;
    const node = nodeOn(place);
    if (node === undefined) return undefined;
    let memory = emptyMemory;
    let key = '';
    let usedAt = Number.NEGATIVE_INFINITY;
    const judge = () => {
      const at = clock.now();
      const judged = judgeLoad(memory, loads.usual.get(key), at);
      memory = judged.memory;
      loads.usual.set(key, judged.usual);
      report({load: {value: judged.load, at, source: `psql ${node.container}@${host.name}`}});
    };
    const counters = watchCounters(
      {...node, schedule: place.schedule},
      {
        owner: place.sessions.owner,
        isWanted: () => (!place.once || place.measuresLoad) && clock.now() - usedAt < usedForMs && hasRoom(seen()),
      },
      reading => {
        memory = withCounters(memory, reading, loads.usual.get(key), clock.now());
      },
    );
    return {
      close: counters.close,
      see({postgres}) {
        const reading = current(postgres);
        if (reading === undefined) return;
        key = usualKey(reading, host.name);
        memory = withMoment(memory, reading, reading.inRecovery ? noQueue : loads.poolQueue(), clock.now());
        judge();
        const {groups = [], commits = 0} = memory.moments.at(-1) ?? {};
        if (groups.length + commits > 0 || current(seen()?.seldom)?.clients?.sessions?.length) usedAt = clock.now();
        counters.see();
      },
      hear: ({kind}) => (kind === 'counters-due' && hasRoom(seen()) ? counters.refresh() : undefined),
    };
  },
};

const noQueue = {clients: 0, seconds: 0};

/** The session of a reading must not take one of the last connections, which pg_autoctl needs. */
function hasRoom(host: HostSnapshot | undefined): boolean {
  const {used = 0, allowed = 0} = current(host?.postgres)?.activity?.connections ?? {};
  return used < allowed;
}

/** Asks who takes the resources of a host, while one is scarce. */
export const takers: HostReading = {
  isWanted: (_place, seen) => scarceOn(seen).length > 0,
  start({host, clock, report, seen}) {
    const answered = Promise.withResolvers<void>();
    const lacksSpace = () => {
      const now = seen();
      return now !== undefined && scarceOn(now).includes('space');
    };
    const watch = watchTakers(host, clock, lacksSpace, sample => {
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
