import {createHash} from 'node:crypto';
import {uptime} from 'node:os';
import {
  inOrderOfLead,
  type LeaderStatus,
  type WatcherStatus,
} from '../../cluster/readings/containers/watcher-reading.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {parseStored} from '../../config/shared/stored-configuration.ts';
import {replaceFile, textOfFile} from '../../config/state-files.ts';
import {watcherFiles} from '../../docker/watcher/watcher-status.ts';
import {storedConfigurationFile, untestedFile} from '../../docker/watcher/watcher-volume.ts';
import {poll} from '../../scheduling/poller.ts';
import type {StateEnvironment} from '../alerts/stored-state.ts';
import {stateFileOf} from '../former-clusters.ts';
import {startHeartbeat} from '../heartbeat.ts';
import {scheduleBackups} from '../scheduled-backups.ts';
import {type ServeService, type ServiceEnvironment, startService} from '../service.ts';
import {consoleCommand} from './console-command.ts';
import {knowsMore, type LeaderCandidate, leaderAmong, shouldLead} from './election.ts';
import {openHandOver} from './hand-over.ts';
import {openPeers, type PeerWatcher} from './peers.ts';
import {lonelyBackup, shareBackups} from './shared-backups.ts';

/** After its start, a watcher waits this long for the others before it leads without them. */
const startingMs = 10_000;
/** A leader counts as cut off for this long after it has heard nobody. A new one gets the same time before a flaw counts. */
const settlingMs = 60_000;
/** A watcher that takes over within this time continues the watch of the former leader. */
const seamlessMs = 30_000;
/** A backup that is on one VM only is reported after this long, because a copy takes its time. */
const lonelyMs = 3_600_000;

/** The time in which a watcher leads. */
type Term = {service: ServeService; since: number; continuesFrom: number; beganAt: number; end(): Promise<void>};

/** Runs the watcher of one VM: it follows the watcher that leads, and leads itself when that one is gone. */
export function startWatcher(
  cluster: ClusterConfiguration,
  own: string,
  environment: ServiceEnvironment,
): {close(): Promise<void>} {
  const {elapsed, log} = environment;
  const rank = inOrderOfLead(cluster.hosts).findIndex(({name}) => name === own);
  const ssh = cluster.hosts.find(({name}) => name === own)?.ssh;
  const peers = openPeers(cluster, own, elapsed);
  const kept: StateEnvironment['kept'] = new Map();
  const handOver = openHandOver(cluster, {...environment, kept});
  const backups = shareBackups(cluster, own, peers, environment);
  const startedAt = elapsed();
  let term: Term | undefined;
  let [aloneAt, followedAt, sharedAt] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY, startedAt];
  let published = '';
  let turn: Promise<void> = Promise.resolve();

  async function beginTerm(): Promise<Term> {
    log(`the watcher on ${own} leads`);
    const [since, continuesFrom] = [environment.now(), handOver.savedAt()];
    handOver.takeOver();
    // The operators may be unable to reach the address that the VMs use between them.
    const login = parseStored(textOfFile(storedConfigurationFile))?.logins.find(({host}) => host === own);
    const service = startService({
      ...environment,
      kept,
      companions: [served => scheduleBackups(served, backups)],
      sender: ssh && {host: own, command: consoleCommand(login ?? ssh)},
      isTakeover: elapsed() - followedAt < seamlessMs,
      // A watcher shares its CPU with the database. The silence of another one is the first sign of a lost VM.
      mayRest: () => peers.heard().length === peers.count,
    });
    await service.use([cluster]);
    const {heartbeat} = cluster;
    const stopHeartbeat = heartbeat && startHeartbeat(heartbeat, {...environment, flaw: service.flaw});
    const end = () => {
      if (stopHeartbeat) stopHeartbeat();
      return service.close();
    };
    return {service, since, continuesFrom, beganAt: elapsed(), end};
  }

  function lead(): LeaderStatus | undefined {
    if (term === undefined) return undefined;
    const [served] = term.service.clusters();
    const present = served?.present();
    return {
      since: term.since,
      continuesFrom: term.continuesFrom,
      wasAlone: elapsed() - aloneAt < settlingMs,
      hasVerdict: present !== undefined,
      flaw: elapsed() - term.beganAt < settlingMs ? undefined : term.service.flaw(),
      failingReceivers: present?.snapshot.failingReceivers ?? [],
      isUntested: Boolean(textOfFile(untestedFile)) || undefined,
      outages: present && served?.outages(),
      ...served?.report(),
    };
  }

  /** The messages come first, so that a reader never finds a version before its text. */
  function publish(): void {
    const state = term && kept.get(stateFileOf(environment.stateFolder, cluster.name));
    const messages = state ? `${JSON.stringify(state)}\n` : undefined;
    if (messages !== undefined && messages !== published) replaceFile(watcherFiles.messages, messages);
    published = messages ?? '';
    const version = published === '' ? '-' : createHash('sha256').update(published).digest('hex').slice(0, 12);
    const silence = term?.service.clusters()[0]?.silence() ?? null;
    const status: WatcherStatus = {lead: lead(), formerLead: handOver.formerLead(), silence, ...backups.status()};
    replaceFile(watcherFiles.status, `${uptime()} ${version} ${JSON.stringify(status)}\n`);
  }

  function checkCopies(service: ServeService, heard: readonly PeerWatcher[]): void {
    const shared = lonelyBackup(backups.status().backup, heard);
    if (shared.ok) sharedAt = elapsed();
    if (shared.ok || elapsed() - sharedAt > lonelyMs)
      service.clusters()[0]?.alarm('copying backups', shared.ok ? undefined : shared.problem);
  }

  async function decide(): Promise<void> {
    const heard = peers.heard();
    const isStarting = elapsed() - startedAt < startingMs && heard.length < peers.count;
    if (heard.length === 0 && !isStarting) aloneAt = elapsed();
    const self: LeaderCandidate = term === undefined ? {rank, savedAt: handOver.savedAt()} : {rank, lead: lead()};
    const leads = !isStarting && shouldLead(self, heard);
    const leader = leaderAmong(heard);
    if (term !== undefined && !leads) {
      log(`the watcher on ${leader?.host.name} leads, so this one follows`);
      const ended = term.end();
      term = undefined;
      publish();
      await ended;
    }
    if (term === undefined && leader?.messages !== undefined && !knowsMore(self, leader)) {
      followedAt = elapsed();
      await handOver.follow(leader.messages, leader.host.name);
    }
    if (leads) term ??= await beginTerm();
    if (term !== undefined) checkCopies(term.service, heard);
    // The leader in between may have been lost before it has corrected this watcher.
    for (const former of [handOver.formerLead(), ...heard.map(({formerLead}) => formerLead)])
      if (former !== undefined) term?.service.clusters()[0]?.correct(former);
    await handOver.tick();
    publish();
  }

  const poller = poll({
    read() {
      turn = decide();
      return turn;
    },
    restMs: () => 1000,
    deliver: () => undefined,
  });
  return {
    async close() {
      poller.close();
      await turn;
      await Promise.all([term?.end(), backups.close(), handOver.close(), peers.close()]);
    },
  };
}
