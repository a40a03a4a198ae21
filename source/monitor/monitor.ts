import {current, failed, problemOf, type Sample} from '../cluster/sample.ts';
import type {ClusterEvent, MonitorMessage, MonitorReading} from '../cluster/servers/monitor-reading.ts';
import {containerRuns} from '../docker/docker.ts';
import {good, type Outcome, type Problem} from '../outcome/outcome.ts';
import {backOffMs} from '../scheduling/back-off.ts';
import {type PollSchedule, pollTurns, untilNextPoll} from '../scheduling/poll-schedule.ts';
import {machineTimer} from '../scheduling/timer.ts';
import {WakeUp} from '../scheduling/wake-up.ts';
import type {ConnectionSettings, MonitorConnection} from './connection/attempt.ts';
import {connectUnproven} from './connection/connect.ts';
import {hasOwnReports} from './connection/own-reports.ts';
import {probePreferredRoute} from './connection/preferred-route.ts';
import type {MonitorOptions, RouteMemory} from './connection/through-monitor-host.ts';
import {EventCursor} from './event-cursor.ts';
import {holderOf, type LockHolder} from './formation-lock.ts';
import {monitorProblem} from './monitor-problem.ts';
import {shortestGapMs} from './read-throttle.ts';
import {type ParsedReading, parseReading} from './reading.ts';
import {eventPage} from './reading-query.ts';
import {monitorStatements} from './statements.ts';

/** The result of one read of the monitor: the cluster's state, and the events since the last read. */
export type MonitorUpdate = {
  reading: Sample<MonitorReading>;
  /** The events since the last reading, oldest first, without duplicates. */
  newEvents: readonly ClusterEvent[];
  newMessages: readonly MonitorMessage[];
  /** Another monitor has replaced the one that was read before, so the earlier events no longer apply. */
  isAnother: boolean;
  /** The operator who holds the lock of the formation. It is read only with the option `wantsHolder`. */
  lockedBy?: string | undefined;
  lockedFor?: string | undefined;
};

type WatchOptions = MonitorOptions & {
  schedule?: PollSchedule;
  /** With this option, the lock's holder is read too: after new events, while somebody holds the lock, and while the function returns true. */
  wantsHolder?: (() => boolean) | undefined;
};

export type MonitorWatch = {
  close(): Promise<void>;
  /** Reads the monitor at once. Without a connection, tries to connect at once. */
  refresh(): void;
};

const usualPeriodMs = 1000;
/** The route through another host takes several commands there. After this time, pgaf says that the monitor's host is unreachable, and keeps trying. */
const firstAnswerMs = 10_000;
const purpose: ConnectionSettings = {readOnly: true, statementTimeoutMs: 2000};

/**
 * Watches the monitor: reads once a second, or once a period, and at each notification, one read at a time, on a read-only connection of its own. When the
 * connection is lost, it reports why and reconnects with back-off.
 */
export function watchMonitor(
  options: WatchOptions,
  listener: (update: MonitorUpdate) => void,
  periodMs = usualPeriodMs,
): MonitorWatch {
  const {clock, host} = options;
  const wake = new WakeUp();
  const memory: RouteMemory = {};
  const cursor = new EventCursor();
  const isTurn = pollTurns(options.schedule);
  let messages: MonitorMessage[] = [];
  let isAnother = false;
  let sample: Sample<MonitorReading> | undefined;
  let where = `${host.name}:${options.port}`;
  let connection: MonitorConnection | undefined;
  /** Whether the connection is known to lead to this cluster's monitor, as far as that can be checked. */
  let isOurs = false;
  let closed = false;

  const deliver = (reading: Sample<MonitorReading>, newEvents: readonly ClusterEvent[], holder?: LockHolder) => {
    if (closed) return;
    sample = reading;
    const newMessages = messages;
    messages = [];
    listener({reading, newEvents, newMessages, isAnother, lockedBy: holder?.name, lockedFor: holder?.work});
    isAnother = false;
  };
  const fail = (problem: Problem) => deliver(failed(sample, problem, clock.now(), `monitor ${where}`), []);

  const watch = async () => {
    let failures = 0;
    let direct: MonitorConnection | undefined;
    while (!closed) {
      const connected = direct === undefined ? await connectUnproven(options, purpose, memory) : good(direct);
      if (connected.ok) {
        connection = connected.value;
        where = connection.where;
        isOurs = false;
        const back =
          connection.route === 'other-host'
            ? probePreferredRoute(options, purpose, memory, () => wake.ring())
            : undefined;
        const session = await runSession(connection, () => back?.isOpen() === true);
        direct = back?.end();
        const isOther = !isOurs && (await isOtherMonitor(connection));
        await connection.close();
        connection = undefined;
        if (isOther) {
          messages = [];
          continue;
        }
        if (direct !== undefined) continue;
        if (session.reads > 0) failures = 0;
        // If the host is unreachable, report its problem, which is more informative.
        if (!closed) fail(problemOf(host.link()) ?? session.problem);
      } else {
        fail(await explained(connected.problem));
      }
      failures += 1;
      if (!closed) await wake.wait(backOffMs(failures, clock.random, {firstMs: 300, maxMs: 5000}));
    }
    await direct?.close();
  };

  /** Reads until the connection is lost or replaced, or a read fails. A database that is not a monitor is read again without a new connection. */
  const runSession = async (
    session: MonitorConnection,
    isReplaced: () => boolean,
  ): Promise<{reads: number; problem: Problem}> => {
    const target = {...session, host: host.name, container: options.container};
    let reads = 0;
    /** The number of new events since the last pause between reads. */
    let newEvents = 0;
    let holder: LockHolder | undefined;
    let isAnnounced = false;
    /** Whether a notification has started the present read. */
    let isNotified = false;
    session.client.on('notification', message => {
      isAnnounced ||= message.channel === 'pgaf';
      if (message.channel === 'log' && message.payload !== undefined)
        messages.push({at: clock.now(), text: message.payload});
      wake.ring();
    });
    session.client.on('notice', notice => messages.push({at: clock.now(), text: noticeText(notice)}));
    let lostCause: unknown;
    void session.lost.then(cause => {
      lostCause = cause;
      wake.ring();
    });
    try {
      await session.client.query(monitorStatements.listen);
      while (!closed && lostCause === undefined && !isReplaced()) {
        const startedAt = clock.now();
        wake.forget();
        const outcome = await read(session);
        if (outcome === undefined) break;
        // The network's round trip is no load on the monitor, so it does not count as work.
        const workMs = Math.max(0, clock.now() - startedAt - (current(host.link())?.roundTripMs ?? 0));
        if (closed) break;
        reads += 1;
        if (outcome.ok) {
          const {reading, events, full} = outcome.value;
          const at = clock.now();
          const {wantsHolder} = options;
          // A failure to read the lock's holder must not lose the events. If the connection is lost, the next read reports it. An unknown holder counts
          // as no holder, so that an incident is never mistaken for a planned action.
          if (
            wantsHolder !== undefined &&
            (events.length > 0 || holder !== undefined || isAnnounced || wantsHolder())
          ) {
            isAnnounced = false;
            holder = await holderOf(session, options.formation).catch(() => undefined);
          }
          deliver({value: reading, at, source: `monitor ${where}`, tookMs: at - startedAt}, events, holder);
          // The first read returns old events, which do not count as new.
          if (reads > 1) newEvents += events.length;
          if (full) continue;
        } else {
          fail(outcome.problem);
        }
        const tookMs = clock.now() - startedAt;
        const rang = await untilNextRead(tookMs);
        // A poll often waits behind the frame of the full second, so it seems slow. The first notification after it is read without a rest.
        const rest = shortestGapMs({workMs: isNotified ? workMs : 0, events: newEvents}) - (clock.now() - startedAt);
        isNotified = rang;
        newEvents = 0;
        if (rang && !closed && lostCause === undefined && rest > 0) await pause(rest);
      }
    } catch (error) {
      // Prefer the cause from the connection's error event, which comes just before or after the query's own, vaguer error.
      return {reads, problem: monitorProblem(lostCause ?? error, target)};
    }
    return {reads, problem: monitorProblem(lostCause ?? new Error('the connection was closed'), target)};
  };

  /** Waits for the next poll. Returns whether a notification has ended the wait. */
  const untilNextRead = async (tookMs: number): Promise<boolean> => {
    const rang = await wake.wait(untilNextPoll(options.schedule, clock.now(), tookMs) ?? periodMs - tookMs);
    return rang || isTurn() ? rang : untilNextRead(0);
  };

  /** Reads the monitor once. Returns undefined if it turns out to be another cluster's monitor, whose connection is then closed. */
  const read = async (
    session: MonitorConnection,
  ): Promise<Outcome<{reading: MonitorReading; events: ClusterEvent[]; full: boolean}> | undefined> => {
    const parsed = await readOnce(session, options.formation, cursor.from);
    // If a node of this cluster reports to this monitor, do not wait for Docker's confirmation, which may be the slowest part.
    isOurs ||= parsed.ok && hasOwnReports(parsed.value.reading, options.nodes ?? []);
    isOurs ||= !(await isOtherMonitor(session));
    if (!isOurs) return undefined;
    if (!parsed.ok) return parsed;
    const {reading, events, lastEventId} = parsed.value;
    // A monitor that has nodes but no events was not replaced: somebody has deleted its old events.
    const isEmptied = lastEventId === 0 && reading.nodes.length > 0;
    if (!isEmptied && cursor.isBehind(lastEventId)) {
      cursor.reset();
      isAnother = true;
      return read(session);
    }
    const full = events.length >= eventPage;
    return good({reading, events: cursor.take(events, full, clock.now()), full});
  };

  /** Adds the reason to "not connected" if the host's connection has failed since, and to "nothing listens" if the container is stopped or missing. */
  const explained = async (problem: Problem): Promise<Problem> => {
    const lost = problem.kind === 'not-connected' ? problemOf(host.link()) : undefined;
    if (lost !== undefined) return problem.answers === undefined ? lost : {...lost, answers: problem.answers};
    if (problem.kind !== 'monitor-refused') return problem;
    const runs = await containerRuns(host, options.docker, options.container);
    if (runs.ok && !runs.value) {
      const fix = `on ${host.name}: ${options.docker.join(' ')} start ${options.container}`;
      return {...problem, message: `${problem.message}: ${options.container} is not running`, remedy: fix};
    }
    if (!runs.ok && runs.problem.kind === 'container-missing') {
      return {
        ...problem,
        message: `${problem.message}: ${runs.problem.message}`,
        ...(runs.problem.remedy === undefined ? {} : {remedy: runs.problem.remedy}),
      };
    }
    return problem;
  };

  let isOverdue = false;
  const reportLostHost = () => {
    const problem = problemOf(host.link());
    if (isOverdue && sample === undefined && problem !== undefined) fail(problem);
  };
  const cancelDeadline = machineTimer.after(firstAnswerMs, () => {
    isOverdue = true;
    reportLostHost();
  });
  let connectedAt = current(host.link())?.connectedAt;
  const unsubscribe = host.subscribe(() => {
    const now = current(host.link())?.connectedAt;
    if (now !== undefined && now !== connectedAt) wake.ring();
    connectedAt = now;
    reportLostHost();
  });
  const finished = watch();

  return {
    async close() {
      closed = true;
      unsubscribe();
      cancelDeadline();
      wake.ring();
      // Do not wait for a pending connection attempt. It ends at its deadline, or when the host's connection closes.
      if (connection === undefined) return;
      await connection.close();
      await finished;
    },
    refresh: () => wake.ring(),
  };
}

/** Whether Docker says that the connection leads to another monitor. False if the connection ends before Docker answers. */
async function isOtherMonitor({proof, lost}: MonitorConnection): Promise<boolean> {
  return (await Promise.race([proof, lost.then(() => true)])) === false;
}

/** Reads the monitor in one round trip. Connection errors are thrown. An incomplete answer is returned as a problem. */
async function readOnce(
  session: MonitorConnection,
  formation: string,
  afterEvent: number,
): Promise<Outcome<ParsedReading>> {
  const result = await session.client.query<{reading: unknown}>({
    name: 'pgaf_reading',
    text: monitorStatements.reading,
    values: [formation, afterEvent],
  });
  return parseReading(result.rows[0]?.reading, formation);
}

function noticeText(notice: {
  severity?: string | undefined;
  message?: string | undefined;
  detail?: string | undefined;
  hint?: string | undefined;
}): string {
  const head = [notice.severity, notice.message].filter(part => part !== undefined).join(': ');
  return [head, notice.detail, notice.hint].filter(part => part !== undefined).join(' · ');
}

function pause(milliseconds: number): Promise<void> {
  const {promise, resolve} = Promise.withResolvers<void>();
  machineTimer.after(milliseconds, resolve);
  return promise;
}
