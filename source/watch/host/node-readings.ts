import {isReceivingWal} from '../../cluster/analysis/failover/machine-loss.ts';
import {withCommitStall} from '../../cluster/readings/postgres/commit-stall.ts';
import {withReplayRate} from '../../cluster/readings/postgres/replay-rate.ts';
import {withWork} from '../../cluster/readings/postgres/work-rates.ts';
import {current, failed, problemOf} from '../../cluster/sample.ts';
import type {HostSnapshot, NodeIdentity} from '../../cluster/snapshot.ts';
import {watchDisk} from '../../docker/data/container-disk.ts';
import {identify} from '../../docker/pg-autoctl/identify.ts';
import {watchPostgres} from '../../postgres/postgres.ts';
import {readNodeOnce} from '../../postgres/read-node.ts';
import {watchServerErrors} from '../../postgres/server-errors.ts';
import {watchSetup} from '../../postgres/setup/watch-setup.ts';
import {withinMs} from '../../scheduling/timer.ts';
import {type HostReading, type HostWatch, monitorOn, nodeOn, type ReadingContext} from './host-reading.ts';

type NodePlace = NonNullable<ReturnType<typeof nodeOn>>;

/** A reading that only a host with a node has. */
function ofNode(
  isWanted: HostReading['isWanted'],
  start: (node: NodePlace, place: ReadingContext) => HostWatch,
): HostReading {
  return {
    isWanted: (place, seen) => isWanted(place, seen) && nodeOn(place) !== undefined,
    start(place) {
      const node = nodeOn(place);
      return node && start(node, place);
    },
  };
}

const whileWatching: HostReading['isWanted'] = ({once}) => !once;

/** The table of nodes needs the first answer of psql sooner than the disk and the setup. */
const afterPsql: HostReading['isWanted'] = ({once}, seen) => !once && seen.postgres !== undefined;

export const identity = ofNode(
  () => true,
  (node, place) => {
    const identifier = identify(node, node.clock, found => reportIdentity(place, found));
    return {
      close: identifier.close,
      see: ({containers}) => containers && identifier.see(current(containers) ?? []),
      hear({kind}) {
        if (kind === 'identified') identifier.heard();
        if (kind === 'other-nodes') identifier.again();
      },
    };
  },
);

/** A name that fits several containers is reported in place of all readings of the node. */
export const unclearNode: HostReading = {
  isWanted: ({node}) => node?.unclear !== undefined,
  start({node, clock, report}) {
    const sample = node?.unclear && failed<never>(undefined, node.unclear, clock.now(), 'configuration');
    if (sample !== undefined) report({postgres: sample, nodeDisk: sample, nodeSetup: sample});
    return undefined;
  },
};

/** A second look waits this long for a node that did not answer the first. The answers of the others would be too old after a longer wait. */
const silentAgainMs = 2500;

export const nodeOnce = ofNode(
  ({once}) => once,
  (node, place) => {
    const readings: {close(): void}[] = [];
    function read(): Promise<void> {
      const before = place.seen()?.postgres;
      const {promise, resolve} = Promise.withResolvers<void>();
      readings.push(
        readNodeOnce(node, {
          identity: found => heardIdentity(place, found),
          postgres: sample =>
            place.report({postgres: withCommitStall(before, withWork(before, withReplayRate(before, sample)))}),
          seldom: seldom => place.report({seldom}),
          setup: sample => place.report({nodeSetup: sample}),
          ...(needsLog(place.seen()) && {errors: place.report}),
          disk(sample) {
            place.report({nodeDisk: sample});
            resolve();
          },
        }),
      );
      return problemOf(before)?.kind === 'timeout' ? withinMs(promise, silentAgainMs) : promise;
    }
    void read();
    return {
      // A node whose load is measured has a psql that keeps answering.
      lookAgain: async () => (place.measuresLoad ? undefined : read()),
      close() {
        for (const reading of readings) reading.close();
      },
    };
  },
);

/**
 * The log is read in the first look. In a network partition that needs seconds, and the other answers would become stale in a second one.
 * But each attempt to start empties the log, so a server that is down without a reason is asked again.
 */
function needsLog(host: Partial<HostSnapshot> = {}): boolean {
  return host.serverErrors === undefined || (isDown(host) && current(host.serverErrors)?.length === 0);
}

/** A single look takes seconds at a standby that does not hear its primary. Without a psql that keeps answering, its VM would then seem to be gone. */
function hasLostPrimary({postgres: sample}: Partial<HostSnapshot>): boolean {
  const reading = current(sample);
  return reading?.inRecovery === true && !isReceivingWal(reading);
}

export const postgres = ofNode(
  ({once, measuresLoad}, seen) => !once || measuresLoad || hasLostPrimary(seen),
  (node, place) => {
    const {schedule, report, hint, sessions} = place;
    const psql = watchPostgres({...node, schedule}, sample => report({postgres: sample}), {
      identity: found => heardIdentity(place, found),
      space: space => hint({kind: 'space', space}),
      machine: load => hint({kind: 'load', load}),
      killed: () => hint({kind: 'killed'}),
      seldom: seldom => report({seldom}),
      newSession: newSession => report({newSession}),
    });
    sessions.use({node: {options: node, psql}, monitor: monitorOn(place)});
    return {...psql, hear: ({kind}) => (kind === 'sample-due' ? psql.refresh() : undefined)};
  },
);

export const serverErrors = ofNode(whileWatching, (node, {report}) => {
  const errors = watchServerErrors(node, report);
  const startOf = ({containers}: Partial<HostSnapshot>) =>
    current(containers)?.find(({name}) => name === node.container)?.startedAt;
  return {
    ...errors,
    see(more, before) {
      if (more.postgres !== undefined) errors.see(more.postgres);
      if (more.containers === undefined || before.keeperLook === undefined || startOf(more) === startOf(before)) return;
      // The container has other processes now.
      report({keeperLook: undefined});
      errors.refresh();
    },
  };
});

export const nodeDisk = ofNode(afterPsql, (node, {report}) => {
  const disk = watchDisk(node, sample => report({nodeDisk: sample}));
  return {
    ...disk,
    see(more, before) {
      disk.seeHost(more, before);
      // When PostgreSQL is back, the container's memory counters show whether the kernel had killed it.
      const isBack = isDown(before) && current(more.postgres) !== undefined;
      // A disk that has become read-only may be why it is down, and a limit why a session cannot start.
      const hasStopped = isDown(more) && current(before.postgres) !== undefined;
      if (isBack || hasStopped) disk.seeRestart();
      if (current(more.newSession)?.failures === 1) disk.refresh();
    },
    hear(hint) {
      if (hint.kind === 'space') disk.see(hint.space);
      if (hint.kind === 'killed') disk.refresh();
    },
  };
});

export const nodeSetup = ofNode(afterPsql, (node, {report, seen}) => {
  const answers = () => current(seen()?.postgres) !== undefined || isDown(seen() ?? {});
  const setup = watchSetup(node, sample => report({nodeSetup: sample}), answers);
  return {
    ...setup,
    readSetup: setup.readAgain,
    see(more, before) {
      if (isDown(more) && current(before.postgres) !== undefined) setup.seeStop();
      if (more.seldom !== undefined) setup.see(current(more.seldom)?.setupStamp ?? '');
    },
  };
});

function isDown(host: Partial<HostSnapshot>): boolean {
  return problemOf(host.postgres)?.kind === 'postgres-down';
}

function heardIdentity(place: ReadingContext, found: NodeIdentity): void {
  place.hint({kind: 'identified'});
  reportIdentity(place, found);
}

function reportIdentity({node, host, clock, report}: ReadingContext, value: NodeIdentity): void {
  report({identity: {value, at: clock.now(), source: `files of ${node?.container}@${host.name}`}});
}
