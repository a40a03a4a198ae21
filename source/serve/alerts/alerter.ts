import {createHash} from 'node:crypto';
import type {AssessedSnapshot} from '../../cluster/assess.ts';
import type {FormerLeaderStatus, LeaderStatus} from '../../cluster/readings/containers/watcher-reading.ts';
import type {AlertSilence} from '../../cluster/readings/notes/silence.ts';
import {withoutClientText} from '../../cluster/secrets/client-text.ts';
import type {FailingReceiver} from '../../cluster/snapshot.ts';
import {type PublishedOutages, shifted} from '../../cluster/writes/outage.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {type AlertReceiver, receiverName} from '../../config/receivers.ts';
import type {Problem} from '../../outcome/outcome.ts';
import {withinMs} from '../../scheduling/timer.ts';
import {type Alert, alertOf, draftThread} from './alert.ts';
import type {AlertDecision} from './alert-input.ts';
import {decide, decideAlarm} from './decide.ts';
import {type LaneEnvironment, openDeliveryQueue} from './delivery/delivery-queue.ts';
import {changeHook} from './delivery/on-change.ts';
import {
  type AlertSender,
  asOfNow,
  dueAgain,
  forReceiver,
  nameInThread,
  type OutboxEntry,
  signed,
  strangersTo,
  waitingFor,
  withAlert,
  withCorrections,
  withDelivery,
  withoutFinished,
} from './delivery/outbox.ts';
import {isBlind} from './isolation.ts';
import {afterPause, asWatched, emptyMemory, isStanding} from './memory.ts';
import {type ActionLogReader, followActions} from './recorded-actions.ts';
import {decideOnReceiver, formerReceivers} from './rules/receiver-rule.ts';
import {decideOnSilence} from './rules/silence-rule.ts';
import {type AlertState, openStateFile, type StateEnvironment} from './stored-state.ts';
import {publishedOf} from './write-gap.ts';

export type AlerterEnvironment = StateEnvironment &
  Pick<LaneEnvironment, 'variables' | 'log' | 'answerMs' | 'send'> & {
    /** Rewrites the commands in a fix as they are typed in a shell. */
    typed(text: string): string;
    /** Another pgaf has watched the cluster until now. What is wrong at the start is then news, and no sign of a slow start. */
    isTakeover?: boolean;
    /** The watcher that sends the alerts: its VM, and the command that opens the console there. */
    sender?: AlertSender | undefined;
    readActions?: ActionLogReader | undefined;
  };

/** The cluster of an alerter. */
export type AlertedCluster = Pick<ClusterConfiguration, 'name' | 'notify' | 'onChange' | 'urgentAfterSeconds'> & {
  origin?: Omit<NonNullable<AlertState['origin']>, 'name' | 'receivers'>;
  /** Whether the messages of this cluster report a mistake in a receiver's configuration. Many clusters may share it, and one report is enough. */
  speaksFor?(receiver: AlertReceiver): boolean;
};

/** Decides on the messages about one cluster, and delivers them. */
export type Alerter = {
  /** Takes every assessment, and sends what is due. */
  see(assessed: AssessedSnapshot): void;
  alarm(topic: string, problem: Problem | undefined): void;
  /** Repeats the messages that another watcher has contradicted. */
  correct(former: FormerLeaderStatus): void;
  /** Ends every open thread, because the cluster is no longer watched. Call it until it returns true: all messages are delivered then. */
  takeLeave(farewell: {title: string; reason: string}): boolean;
  /** The records of the last outages, by the machine's clock. */
  outages(): PublishedOutages;
  failingReceivers(): readonly FailingReceiver[];
  /** The last silence that a node has reported. */
  silence(): AlertSilence | undefined;
  /** The open problems outside the verdict, and the last delivery to each receiver. */
  report(): Pick<LeaderStatus, 'problems' | 'deliveries'>;
  /** For how many seconds no receiver has accepted the alerts that wait for it. */
  undeliveredSeconds(): number;
  /** Waits briefly for deliveries that are under way, so that the next start does not repeat them. */
  close(): Promise<void>;
};

const closingMs = 3000;
/** After this long without an assessment, as on a machine that was frozen, pgaf does not know what has happened in between. */
const pauseMs = 15_000;
/** How often pgaf stores that it is watching. A watcher loses power with its cluster, so its last note dates the outage. */
const noteMs = {watcher: 1900, serve: 60_000};

export function openAlerter(subject: AlertedCluster, file: string, environment: AlerterEnvironment): Alerter {
  const {name, notify = [], onChange, speaksFor = () => true} = subject;
  const {log, variables, answerMs, send} = environment;
  const {initial, steady, save} = openStateFile(file, environment, log);
  const receivers = new Map(notify.map(receiver => [receiverKey(receiver), receiver]));
  const keys = [...receivers.keys()];
  const alerting = keys.filter(key => receivers.get(key)?.kind === 'pagerduty');
  let state = subject.origin === undefined ? initial : {...initial, origin: {...subject.origin, name, receivers: keys}};
  if (environment.isTakeover === true) state = {...state, memory: {...state.memory, since: {takeover: steady()}}};
  let present: AssessedSnapshot | undefined;
  let seenAt = steady();
  const actionsOf = followActions(environment.readActions);
  let phase: 'starting' | 'open' | 'closing' | 'closed' = 'starting';

  const update = (more: Partial<AlertState>) => {
    if (phase === 'closed') return;
    state = {...state, ...more, outbox: withoutFinished(more.outbox ?? state.outbox, keys, alerting, steady())};
    save(state);
  };
  /** A message about a problem that has gone waits until the problem is back, or until the message about its end replaces it. In a silence, all open ones wait. */
  const isDue = ({message}: OutboxEntry) =>
    !message.isOpen ||
    (state.memory.isSilenced !== true && isStanding(state.memory, draftThread(message), message.kind));
  const lanes = [...receivers].map(([key, receiver]) => {
    const lane = openDeliveryQueue(receiver, {
      waiting: () => (phase === 'open' ? waitingFor(state.outbox, key).filter(isDue) : []),
      asSent(letter) {
        // PagerDuty merges the messages about an outage itself, and takes an ordinary one for its end.
        const own = alerting.includes(key) ? letter : forReceiver(letter, key);
        return signed(asOfNow(own, present, steady()), environment.sender, present);
      },
      finish: ({message}, isAccepted) => update({outbox: withDelivery(state.outbox, message, key, isAccepted)}),
      isBlind: () => present !== undefined && isBlind(state.memory, present, environment.sender?.host),
      send,
      steady,
      variables,
      log,
      answerMs,
    });
    return {key, receiver, lane};
  });
  const hook =
    onChange === undefined
      ? undefined
      : changeHook(onChange, ({message}) => log(message), variables, {
          verdict: initial.lastChange,
          keep: lastChange => update({lastChange}),
        });

  /** Stores a decision before anything is sent, so that a crash loses no message. */
  function store({memory, drafts}: AlertDecision, skippedFor = silenced): void {
    let {outbox} = state;
    for (const draft of drafts) {
      const typed = {...draft, lines: draft.lines.map(environment.typed)};
      const message = alertOf(typed, name, environment.now(), nameInThread(outbox, draft));
      log(`alert (${draft.kind}): ${draft.title}`);
      outbox = withAlert(outbox, message, steady(), {skipped: skippedFor(message), wakesAgain: draft.wakesAgain});
    }
    update({memory, outbox});
  }

  /** The receivers that need no end of a thread. PagerDuty ignores one that it does not need, and may have missed no more than its answer. */
  function strangers({thread}: Alert): readonly string[] {
    return strangersTo(state.outbox, thread, keys).filter(key => !alerting.includes(key));
  }

  /** During a silence, only the end of a problem is sent, and only to those who know of the problem. */
  function silenced(message: Alert): readonly string[] {
    if (state.memory.isSilenced !== true || message.isOpen) return [];
    return strangersTo(state.outbox, message.thread, keys);
  }

  /** When a silence ends, every problem that still stands is alerted, even if it was before. */
  function followSilence(assessed: AssessedSnapshot): void {
    const decision = decideOnSilence(state.memory, assessed);
    if (decision.memory === state.memory) return;
    if (state.memory.isSilenced === true && decision.memory.isSilenced !== true)
      update({outbox: state.outbox.map(each => (each.message.isOpen ? dueAgain(each, environment.now()) : each))});
    store(decision, () => []);
  }

  /** Nothing is sent before the first assessment, because a late message says how the cluster is now. */
  function advance(): void {
    if (phase === 'starting') phase = 'open';
    for (const {lane} of lanes) lane.advance();
  }

  function reportReceivers(): void {
    const former = formerReceivers(state.memory, keys);
    if (former.drafts.length > 0) store(former);
    for (const {key, receiver, lane} of lanes) {
      const found = lane.state();
      if (found.kind === 'unfit' && !speaksFor(receiver)) continue;
      const decision = decideOnReceiver(state.memory, {key, name: receiverName(receiver)}, found);
      if (decision.drafts.length > 0) store(decision, message => [key, ...silenced(message)]);
    }
  }

  return {
    see(seen) {
      const assessed = withoutClientText(seen);
      followSilence(assessed);
      const at = steady();
      const memory = at - seenAt > pauseMs ? afterPause(state.memory) : state.memory;
      [present, seenAt] = [assessed, at];
      hook?.(seen);
      store(
        decide(
          asWatched(memory, at, environment.sender ? noteMs.watcher : noteMs.serve),
          assessed,
          at,
          subject.urgentAfterSeconds,
          environment.sender?.host,
          actionsOf(memory.planned, at, environment.now()),
        ),
      );
      if (phase === 'open') reportReceivers();
      advance();
    },
    alarm(topic, problem) {
      store(decideAlarm(state.memory, topic, problem, steady()));
      if (phase === 'open') advance();
    },
    correct(former) {
      update({outbox: withCorrections(state.outbox, former, environment.now())});
      if (phase === 'open') advance();
    },
    takeLeave(farewell) {
      const open = state.outbox.filter(({message}) => message.isOpen);
      const drafts = open.map(({message}) => {
        const own = draftThread(message);
        const lines = [farewell.reason, `The last alert was: ${message.title}`];
        const kind = own.startsWith('incident-') ? 'end' : 'cleared';
        return {
          thread: own,
          kind,
          urgency: 'quiet',
          isOpen: false,
          title: farewell.title,
          lines,
        } as const;
      });
      store({memory: emptyMemory, drafts}, strangers);
      advance();
      return state.outbox.length === 0;
    },
    outages() {
      const {from, until, records} = publishedOf(state.memory.gap, steady());
      const ahead = Math.round((environment.now() - until) / 100) * 100;
      return {from: from + ahead, until: until + ahead, records: records.map(each => shifted(each, ahead))};
    },
    silence: () => state.memory.silence,
    failingReceivers: () =>
      lanes.flatMap(({receiver, lane}) => {
        const found = lane.state();
        return 'why' in found ? [{name: receiverName(receiver), why: found.why}] : [];
      }),
    report: () => ({
      problems: Object.entries(state.memory.alarms).map(([topic, {text}]) => ({topic, text})),
      deliveries: lanes.map(({receiver, lane}) => {
        const at = lane.acceptedAt();
        return {
          name: receiverName(receiver),
          at: at === undefined ? null : Math.round(at + environment.now() - steady()),
          ...(lane.failingSeconds() > 0 && {isRetrying: true}),
        };
      }),
    }),
    undeliveredSeconds: () => (lanes.length === 0 ? 0 : Math.min(...lanes.map(({lane}) => lane.failingSeconds()))),
    async close() {
      phase = 'closing';
      await withinMs(Promise.all(lanes.map(({lane}) => lane.settled())), closingMs);
      phase = 'closed';
    },
  };
}

/** Stands for a receiver in the stored state. */
export function receiverKey(receiver: AlertReceiver): string {
  return createHash('sha256').update(JSON.stringify(receiver)).digest('hex').slice(0, 16);
}
