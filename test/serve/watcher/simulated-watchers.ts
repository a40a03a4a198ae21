import {setImmediate} from 'node:timers/promises';
import {assess} from '../../../source/cluster/assess.ts';
import type {LeaderStatus} from '../../../source/cluster/readings/containers/watcher-reading.ts';
import {type Alerter, type AlerterEnvironment, openAlerter} from '../../../source/serve/alerts/alerter.ts';
import type {DeliveryFailure} from '../../../source/serve/alerts/delivery/transport.ts';
import {readState} from '../../../source/serve/alerts/stored-state.ts';
import {stateFileOf} from '../../../source/serve/former-clusters.ts';
import {leaderAmong, shouldLead} from '../../../source/serve/watcher/election.ts';
import {openHandOver} from '../../../source/serve/watcher/hand-over.ts';
import type {Random} from '../../../source/simulator/engine/random.ts';
import {createObserver, type Observer} from '../../../source/simulator/model/observer.ts';
import {outside, type World} from '../../../source/simulator/model/world.ts';
import {overSsh} from '../../cluster/over-ssh.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';
import type {ArrivedAlert} from '../../soak/promises/of-alerts.ts';

export type WatcherSetup = {
  world: World;
  random: Random;
  urgentAfterSeconds: number;
  /** Whether the webhook can be reached from a VM. */
  reachesWebhook(host: string): boolean;
};

export type ReceivedAlert = ArrivedAlert & {thread: string; isOpen: boolean; sender: string};

/** A lost connection between two VMs returns up to this long after the network does. */
export const reconnectMs = 12_000;
/** Linux repeats an unanswered SYN after these seconds, and pgaf gives up after 10. */
const synSeconds = [0, 1, 3, 7];

/** The watchers of a simulated cluster, with pgaf's election, hand-over, decision and delivery queue. Only clocks and connections are simulated. */
export function simulatedWatchers(setup: WatcherSetup) {
  const got: ReceivedAlert[] = [];
  const watchers = ['vm3', 'vm1', 'vm2'].map((host, rank) => simulatedWatcher(host, rank, setup, got));
  return {
    got,
    /** Call it once a simulated second. */
    async tick(): Promise<void> {
      for (const watcher of watchers) await watcher.tick(watchers.filter(other => other !== watcher));
      await setImmediate();
    },
    close: () => Promise.all(watchers.map(({stop}) => stop())),
  };
}

type Peer = {
  host: string;
  rank: number;
  lead: Pick<LeaderStatus, 'since' | 'wasAlone'> | undefined;
  formerLead: ReturnType<typeof openHandOver>['formerLead'];
  messages(): string | undefined;
};

function simulatedWatcher(host: string, rank: number, setup: WatcherSetup, got: ReceivedAlert[]) {
  const {world, random, urgentAfterSeconds} = setup;
  const stateFolder = temporaryFolder();
  const file = stateFileOf(stateFolder, 'orders');
  const cluster = {name: 'orders', notify: [{kind: 'webhook', address: 'http://127.0.0.1/'}]} as const;
  /** Each attempt to connect to the webhook is called once a second, or with `isLast`. */
  const attempts = new Set<(isLast: boolean) => void>();
  const environment: Omit<AlerterEnvironment, 'kept'> = {
    now: world.now,
    elapsed: world.now,
    variables: {},
    typed: text => text,
    log: () => undefined,
    send(_receiver, message, _variables, _answerMs, maySend) {
      const {promise, resolve} = Promise.withResolvers<DeliveryFailure | undefined>();
      const startedAt = world.now();
      const attempt = (isLast: boolean) => {
        const seconds = Math.round((world.now() - startedAt) / 1000);
        const connects = synSeconds.includes(seconds) && world.host(host)?.powered && setup.reachesWebhook(host);
        if (!connects && !isLast && seconds < 10) return;
        attempts.delete(attempt);
        if (!connects || maySend?.() === false) return resolve({why: 'cannot be reached'});
        got.push({...message, arrivedAt: world.now(), sender: host});
        resolve(undefined);
      };
      attempts.add(attempt);
      attempt(false);
      return promise;
    },
  };
  /** When each connection that was lost is back, and when each watcher was last heard. */
  const [backAt, heardAt] = [new Map<string, number>(), new Map<string, number>()];
  const path: World['path'] = (from, to) => {
    const real = world.path(from === outside ? host : from, to);
    const isAway = from === outside && real.state === 'open' && world.now() < (backAt.get(to) ?? 0);
    return isAway ? {...real, state: 'lost'} : real;
  };
  let kept: AlerterEnvironment['kept'] = new Map();
  let handOver = openHandOver(cluster, {...environment, kept, stateFolder});
  let term: {alerter: Alerter; observer: Observer; since: number} | undefined;
  let [startedAt, aloneAt, followedAt] = [world.now(), 0, 0];

  async function closed(closing: Promise<void> | undefined): Promise<void> {
    for (const attempt of attempts) attempt(true);
    await closing;
  }

  async function endTerm(): Promise<void> {
    term?.observer.close();
    await closed(term?.alerter.close());
    [term, self.lead] = [undefined, undefined];
  }

  function beginTerm(): NonNullable<typeof term> {
    handOver.takeOver();
    const sender = {host, command: `ssh ops@${host}`};
    const own = {...environment, kept, sender, isTakeover: world.now() - followedAt < 30_000};
    const alerter = openAlerter({...cluster, urgentAfterSeconds}, file, own);
    return {alerter, observer: overSsh(createObserver({...world, path})), since: world.now()};
  }

  const stop = () => endTerm().then(() => closed(handOver.close()));

  async function tick(peers: readonly Peer[]): Promise<void> {
    const now = world.now();
    if (world.host(host)?.powered !== true) {
      await stop();
      startedAt = Number.POSITIVE_INFINITY;
      return;
    }
    if (startedAt > now) {
      [startedAt, kept] = [now, new Map()];
      handOver = openHandOver(cluster, {...environment, kept, stateFolder});
    }
    for (const attempt of attempts) attempt(false);
    for (const {host: other} of peers) {
      if (world.path(host, other).state !== 'open')
        backAt.set(other, now + 1000 + random.next() * (reconnectMs - 1000));
      if (path(outside, other).state === 'open') heardAt.set(other, now);
    }
    const heard = peers.filter(peer => now - (heardAt.get(peer.host) ?? 0) < 4000);
    const isStarting = now - startedAt < 10_000 && heard.length < peers.length;
    if (heard.length === 0 && !isStarting) aloneAt = now;
    const leads = !isStarting && shouldLead(self, heard);
    if (!leads) await endTerm();
    const leader = leaderAmong(heard);
    const messages = term === undefined && heardAt.get(leader?.host ?? '') === now ? leader?.messages() : undefined;
    if (leader !== undefined && messages !== undefined) {
      followedAt = now;
      await closed(handOver.follow(messages, leader.host));
    }
    if (leads) term ??= beginTerm();
    self.lead = term && {since: term.since, wasAlone: now - aloneAt < 60_000};
    const snapshot = term?.observer.snapshot();
    if (snapshot !== undefined) term?.alerter.see({snapshot, assessment: assess(snapshot, now), now});
    for (const former of [self, ...heard].map(each => each.formerLead()))
      if (former !== undefined) term?.alerter.correct(former);
    await handOver.tick();
  }

  const self: Peer & {tick: typeof tick; stop: typeof stop} = {
    host,
    rank,
    lead: undefined,
    formerLead: () => handOver.formerLead(),
    messages: () => JSON.stringify(readState(file, new Map())),
    tick,
    stop,
  };
  return self;
}
