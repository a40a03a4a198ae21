import {createHash} from 'node:crypto';
import type {Assessed} from '../../cluster/assess.ts';
import type {Problem} from '../../cluster/problem.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {Receiver, Variables} from '../../config/receivers.ts';
import {withinMs} from '../../scheduling/timer.ts';
import {type Decision, decide, decideAlarm} from './decide.ts';
import {afterPause} from './memory.ts';
import {messageOf} from './message.ts';
import {changeHook} from './on-change.ts';
import {asOfNow, type Letter, nextFor, withDelivery, withMessage, withoutFinished} from './outbox.ts';
import {receiverName, send} from './send.ts';
import {type MessageClocks, openStateFile} from './stored-state.ts';
import {retryMs} from './transport.ts';

export type MessengerEnvironment = MessageClocks & {
  variables: Variables;
  /** Rewrites the commands in a remedy as they are typed in a shell. */
  typed(text: string): string;
  log(line: string): void;
};

/** Decides on the messages about one cluster, and delivers them. */
export type Messenger = {
  /** Takes every assessment, and sends what is due. */
  see(assessed: Assessed): void;
  alarm(topic: string, problem: Problem | undefined): void;
  /** For how many seconds no receiver has accepted the message that waits for it. */
  undeliveredSeconds(): number;
  /** Waits briefly for deliveries that are under way, so that the next start does not repeat them. */
  close(): Promise<void>;
};

/** The state of the deliveries to one receiver. Each receiver has its own, so that a hung receiver delays no other. */
type Lane = {
  receiver: Receiver;
  /** Stands for the receiver in the stored state. */
  key: string;
  attempt?: Promise<void> | undefined;
  failing?: {since: number; at: number; times: number; why: string} | undefined;
};

const closingMs = 3000;
/** After this long without an assessment, as on a machine that was frozen, pgaf does not know what has happened in between. */
const pauseMs = 15_000;

export function openMessenger(
  {name, notify = [], onChange}: Pick<ClusterConfiguration, 'name' | 'notify' | 'onChange'>,
  file: string,
  environment: MessengerEnvironment,
): Messenger {
  const {log, variables} = environment;
  const {initial, steady, save} = openStateFile(file, environment, log);
  const lanes = [...new Map(notify.map(receiver => [keyOf(receiver), receiver]))].map(
    ([key, receiver]): Lane => ({key, receiver}),
  );
  const keys = lanes.map(({key}) => key);
  let state = initial;
  let present: Assessed | undefined;
  let seenAt = steady();
  let phase: 'open' | 'closing' | 'closed' = 'open';

  const update = (more: Partial<typeof state>) => {
    if (phase === 'closed') return;
    state = {...state, ...more, outbox: withoutFinished(more.outbox ?? state.outbox, keys, steady())};
    save(state);
  };
  const hook =
    onChange === undefined
      ? undefined
      : changeHook(onChange, ({message}) => log(message), variables, {
          verdict: initial.lastChange,
          keep: lastChange => update({lastChange}),
        });

  /** Stores a decision before anything is sent, so that a crash loses no message. */
  function apply({memory, drafts}: Decision): void {
    let {outbox} = state;
    for (const draft of drafts) {
      const message = messageOf({...draft, lines: draft.lines.map(environment.typed)}, name, environment.now());
      log(`message (${draft.kind}): ${draft.title}`);
      outbox = withMessage(outbox, message, steady());
    }
    update({memory, outbox});
    for (const lane of lanes) advance(lane, drafts.length > 0);
  }

  function advance(lane: Lane, isNews: boolean): void {
    const {receiver, key, failing} = lane;
    if (lane.attempt !== undefined || present === undefined || phase !== 'open') return;
    const letter = nextFor(state.outbox, key);
    if (letter === undefined) lane.failing = undefined;
    const rests = failing !== undefined && steady() - failing.at < retryMs(failing.times, receiver.kind === 'command');
    if (letter === undefined || (rests && !isNews)) return;
    lane.attempt = deliver(lane, letter, present).then(() => {
      lane.attempt = undefined;
      advance(lane, false);
    });
  }

  async function deliver(lane: Lane, letter: Letter, assessed: Assessed): Promise<void> {
    const {receiver, key, failing} = lane;
    const failure = await send(receiver, asOfNow(letter, assessed, steady()), variables);
    if (failure === undefined || failure.isFinal === true) {
      if (failure !== undefined) log(`${failure.why}; it does not get this message`);
      else if (failing !== undefined) log(`${receiverName(receiver)} works again`);
      lane.failing = undefined;
      update({outbox: withDelivery(state.outbox, letter.message, key)});
      return;
    }
    if (failure.why !== failing?.why) log(`${failure.why}; pgaf tries again`);
    const at = steady();
    lane.failing = {since: failing?.since ?? at, at, times: (failing?.times ?? 0) + 1, why: failure.why};
  }

  return {
    see(assessed) {
      const at = steady();
      const memory = at - seenAt > pauseMs ? afterPause(state.memory) : state.memory;
      [present, seenAt] = [assessed, at];
      hook?.(assessed);
      apply(decide(memory, assessed, at));
    },
    alarm: (topic, problem) => apply(decideAlarm(state.memory, topic, problem, steady())),
    undeliveredSeconds() {
      const at = steady();
      return lanes.length === 0 ? 0 : (at - Math.max(...lanes.map(({failing}) => failing?.since ?? at))) / 1000;
    },
    async close() {
      phase = 'closing';
      await withinMs(Promise.all(lanes.map(({attempt}) => attempt)), closingMs);
      phase = 'closed';
    },
  };
}

function keyOf(receiver: Receiver): string {
  return createHash('sha256').update(JSON.stringify(receiver)).digest('hex').slice(0, 16);
}
