import type {AuditEntry} from '../../audit/audit-entries.ts';
import type {HostRestart} from '../../cluster/analysis/hosts/last-restart.ts';
import {current, latest} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {Outage} from '../../cluster/writes/outage.ts';
import {bad, errorText} from '../../outcome/outcome.ts';
import {createThrottle} from '../../scheduling/throttle.ts';
import type {ConnectivityTest} from '../../triage/connectivity.ts';
import {provenConnectivity, readConnectivity, testConnectivity} from '../../triage/sources/read-connectivity.ts';
import type {AuditReader} from '../../triage/sources/read-history.ts';
import {
  correctedAudit,
  knownSources,
  readPieces,
  type SourceResult,
  withRemembered,
} from '../../triage/sources/read-sources.ts';
import {clocksOf} from '../../triage/timeline/clocks.ts';
import {ConnectionTimeline} from '../../triage/timeline/connection-facts.ts';
import {eventTimelineOf} from '../../triage/timeline/event-timeline.ts';
import {LockTimeline} from '../../triage/timeline/lock-facts.ts';
import {logTimeline} from '../../triage/timeline/log-facts.ts';
import {namedRestarts, withRestarts} from '../../triage/timeline/restart-facts.ts';
import type {TimelineFact} from '../../triage/timeline/timeline-event.ts';
import {WriteGaps} from '../../triage/timeline/write-gaps.ts';
import type {ConsoleContext} from '../console-context.ts';
import {visibleTab} from '../pane/pane-state.ts';
import type {ConsoleState} from '../store.ts';
import type {PastState} from './past-state.ts';

type PastContext = Pick<ConsoleContext, 'store' | 'set' | 'situation' | 'host' | 'clock'> & {
  /** Reads the audit log. Without this function, the cluster's event history does not include the actions of operators. */
  audit: AuditReader | undefined;
};

export type PastEventsReader = {
  /** Rebuilds the cluster's event history from what is already known, without querying the hosts. */
  rebuild(): void;
  /** Shows the past events that are already known, and queries the hosts for more. */
  open(): void;
  /** Tests a PostgreSQL login from each node to every other node. */
  logIn(): Promise<readonly ConnectivityTest[]>;
  stop(): void;
};

/** The answer to one query about the past. Logs are kept only as the timeline lines that were extracted from them. */
type Heard = Omit<SourceResult, 'logs'> & {
  facts?: readonly TimelineFact[];
  audit?: readonly AuditEntry[];
  reach?: readonly ConnectivityTest[];
};

const storySeconds = 24 * 3600;
const deadlineMs = 6000;
/** The deadline of the login test between nodes. A login may take 3 s, and a busy machine starts it late. */
const loginMs = 15_000;
/** If the past events were read less than this long ago, they are shown again without querying the hosts. */
const freshMs = 2000;
/** While past events are on the screen and the monitor has new ones, the hosts are queried again at most this often. */
const againMs = 15_000;
/** The timeline in the pane is rebuilt at most this often. */
const tabMs = 500;

/**
 * Maintains the timeline (the event history) of the cluster. The console's own observations appear at once. Logs and other data from the hosts are added as they
 * arrive. The hosts are queried only when the user wants to read the timeline.
 */
export function pastEventsReader({store, set, situation, host, audit, clock}: PastContext): PastEventsReader {
  const connections = new ConnectionTimeline();
  const locks = new LockTimeline();
  const writes = new WriteGaps();
  let restarts: readonly HostRestart[] = [];
  const seen = () => [...connections.facts, ...locks.facts];
  /** The answers of the hosts, keyed by the name of the query. */
  const heard = new Map<string, Heard>();
  let asked: PastState['asked'];
  let askedAt = Number.NEGATIVE_INFINITY;
  /** The value of `newsOf` when the hosts were last queried. */
  let askedOf = '';
  let lastKey = '';
  let isStopped = false;
  /** The result of the last login test. It is dropped when the hosts are asked again. */
  let logins: readonly ConnectivityTest[] | undefined;

  function update(): void {
    const {snapshot, assessment} = situation();
    const known = knownSources({snapshot, assessment, clock});
    const answers = [...heard.values()];
    const story = eventTimelineOf(
      {
        events: known.events,
        hosts: snapshot.hosts,
        containers: withRemembered(
          answers.flatMap(({containers = []}) => containers),
          known.containers,
        ),
        audit: answers.flatMap((answer): readonly AuditEntry[] => answer.audit ?? []),
        gaps: writes.gaps.filter(({from}) => from <= known.now),
        restarts: namedRestarts(withRestarts(restarts, snapshot), snapshot, assessment.nodes).filter(
          ({until}) => until <= known.now,
        ),
        // Leave out observations that are later than the shown time, because the user can rewind a recording.
        facts: [...seen().filter(({at}) => at <= known.now), ...answers.flatMap(({facts = []}) => facts)],
      },
      known.now - storySeconds * 1000,
    );
    const reached = [...provenConnectivity({snapshot, assessment}), ...answers.flatMap(({reach = []}) => reach)];
    const past: PastState = {
      story,
      earlier: eventTimelineOf({events: known.events.filter(({at}) => at < known.now - storySeconds * 1000)}),
      keepers: new Map(answers.flatMap(({keepers = []}) => keepers)),
      // Results of the login test take precedence. Other evidence stays for pairs of nodes that the test has no result for.
      reach: [...(logins ?? []), ...reached.filter(({from, to}) => !logins?.some(isBetween(from, to)))],
      missing: answers.flatMap(({missing = []}) => missing),
      asked,
    };
    set({past}, true);
  }

  function ask(): void {
    if (asked !== undefined && asked.answered < asked.of) return;
    const {snapshot, assessment, docker} = situation();
    askedAt = clock.now();
    logins = undefined;
    askedOf = newsOf(snapshot);
    const options = {snapshot, assessment, docker, host, clock, seconds: storySeconds, deadlineMs};
    const questions: ReadonlyArray<readonly [what: string, answer: Promise<Heard>]> = [
      ...(audit === undefined
        ? []
        : [
            ['audit', audit(askedAt - storySeconds * 1000, host).then(answer => auditPiece(answer, snapshot))] as const,
          ]),
      ...readPieces(options).map(
        ({what, piece}) => [what, piece.then(({logs = [], ...rest}) => ({...rest, facts: logTimeline(logs)}))] as const,
      ),
      ...testConnectivity(options).map((answer, index) => [`reach ${index}`, answer.then(reach => ({reach}))] as const),
    ];
    const progress = {answered: 0, of: questions.length};
    asked = progress;
    // For a host that cannot be queried any more, keep its past events, but drop its current state.
    for (const [what, {facts = [], containers = []}] of heard)
      if (!questions.some(([again]) => again === what)) heard.set(what, {facts, containers});
    for (const [what, question] of questions) {
      void question
        .then(answer => heard.set(what, withOlder(answer, heard.get(what))))
        // An unexpected error loses only the answer to this query. The error is listed with the sources that could not be read.
        .catch((error: unknown) => {
          const {problem} = bad('internal', errorText(error));
          heard.set(what, withOlder({missing: [{what, problem}]}, heard.get(what)));
        })
        .then(() => {
          progress.answered += 1;
          asked = {...progress};
          if (!isStopped) update();
        });
    }
  }

  let audited = {news: '', turn: '', at: 0};
  /** The tab reads no logs. It has what the console has seen, and the audit log. It asks the VMs for that once a minute, and after a change. */
  const inTab = createThrottle(
    async () => {
      update();
      if (audit === undefined) return;
      const {snapshot} = situation();
      const [news, at] = [newsOf(snapshot), clock.now()];
      const turn = `${snapshot.lockedBy} ${Math.floor(at / 60_000)}`;
      // A failover has dozens of events, and each question is a `docker exec` on every VM.
      const isNew = turn !== audited.turn || (news !== audited.news && at - audited.at >= againMs);
      const isDue = isNew && visibleTab(store.getState()) === 'story';
      if (isDue) audited = {news, turn, at};
      const piece = auditPiece(await audit(clock.now() - storySeconds * 1000, isDue ? host : undefined), snapshot);
      const entries = [...(heard.get('audit')?.audit ?? []), ...(piece.audit ?? [])];
      heard.set(
        'audit',
        isDue ? piece : {...piece, audit: [...new Map(entries.map(each => [each.line.id, each])).values()]},
      );
      if (!isStopped) update();
    },
    {intervalMs: tabMs},
  );
  let tabKey = '';

  const unsubscribe = store.subscribe((state, before) => {
    const {snapshot, assessment, screens, now} = state;
    if (snapshot === before.snapshot && pastView(state) === pastView(before)) return;
    const time = () => clocksOf(snapshot).ofThisMachine(now);
    connections.see(time, snapshot.hosts);
    locks.see(time, snapshot);
    restarts = withRestarts(restarts, snapshot);
    writes.see({snapshot, assessment, now}, time());
    const view = pastView(state);
    const key =
      view === undefined ? '' : `${changeKeyOf(snapshot, seen(), writes.gaps)} ${state.action?.phase} ${view}`;
    const isNew = key !== '' && key !== tabKey;
    tabKey = key;
    if (isNew) inTab.request();
    const screen = screens.at(-1)?.name;
    if (snapshot === before.snapshot || (screen !== 'events' && screen !== 'triage')) return;
    const isStale = clock.now() - askedAt > againMs && newsOf(snapshot) !== askedOf;
    if (isStale) ask();
    const next = changeKeyOf(snapshot, seen(), writes.gaps);
    if (next === lastKey && !isStale) return;
    lastKey = next;
    update();
  });

  return {
    rebuild: update,
    open() {
      if (clock.now() - askedAt > freshMs) ask();
      update();
    },
    async logIn() {
      ask();
      const {snapshot, assessment, docker} = situation();
      logins = await readConnectivity({snapshot, assessment, docker, host, deadlineMs: loginMs, login: true});
      update();
      return logins;
    },
    stop() {
      isStopped = true;
      inTab.stop();
      unsubscribe();
    },
  };
}

/** What shows the past without asking for logs: the pane's timeline, or the last outage on the first screen and in Safety. */
function pastView(state: ConsoleState): 'timeline' | 'outage' | undefined {
  if (visibleTab(state) === 'story') return 'timeline';
  return ['cluster', 'safety'].includes(state.screens.at(-1)?.name ?? '') ? 'outage' : undefined;
}

function isBetween(from: string, to: string): (reach: ConnectivityTest) => boolean {
  return reach => reach.from === from && reach.to === to;
}

/** When a query fails, keeps the events and containers from its previous answer. */
function withOlder(answer: Heard, before: Heard = {}): Heard {
  if ((answer.missing ?? []).length === 0) return answer;
  const {facts = [], containers = []} = answer;
  return {
    ...answer,
    facts: facts.length === 0 ? (before.facts ?? []) : facts,
    containers: containers.length === 0 ? (before.containers ?? []) : containers,
  };
}

function auditPiece(answer: Awaited<ReturnType<AuditReader>>, snapshot: Snapshot): Heard {
  return answer.ok
    ? {audit: correctedAudit(answer.value, snapshot)}
    : {missing: [{what: 'what operators did', problem: answer.problem}]};
}

/** A key made of the newest event and the answering nodes. When it changes, querying the hosts again may bring new information. */
function newsOf({events, hosts}: Snapshot): string {
  const running = hosts.filter(({postgres}) => current(postgres) !== undefined).map(({name}) => name);
  return [events.at(-1)?.id, ...running].join(' ');
}

/** A key made of what the console knows without querying a host. The cluster's event history is rebuilt only when this key changes. */
function changeKeyOf({events, hosts}: Snapshot, facts: readonly TimelineFact[], gaps: readonly Outage[]): string {
  const containers = hosts.flatMap(({containers: sample}) => latest(sample)?.value ?? []);
  const ends = containers.map(({name, state, startedAt, finishedAt}) => [name, state, startedAt, finishedAt].join());
  const boots = hosts.map(({boot}) => latest(boot)?.at);
  return [
    events.length,
    events.at(-1)?.id,
    facts.length,
    facts.at(-1)?.at,
    JSON.stringify(gaps.at(-1)),
    ...ends,
    ...boots,
  ].join(' ');
}
