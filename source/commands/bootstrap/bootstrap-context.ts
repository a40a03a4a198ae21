import {randomBytes} from 'node:crypto';
import {fileURLToPath} from 'node:url';
import {operatorName, thisOperator} from '../../audit/operator.ts';
import {findBackup} from '../../backup/find-backup.ts';
import {askForEveryBackup, newestAnywhere} from '../../backup/tasks/every-backup.ts';
import {folderOf} from '../../backup/tasks/newest-backup.ts';
import type {TaskAdapters} from '../../bootstrap/apply/inspect-hosts.ts';
import type {PasswordChangeContext} from '../../bootstrap/changes/requested-changes.ts';
import {desiredArchive, isStanzaOf} from '../../bootstrap/files/archive-files.ts';
import type {ChangeRequest} from '../../bootstrap/files/change-request.ts';
import {desiredCluster} from '../../bootstrap/files/desired-cluster.ts';
import {makeSecrets} from '../../bootstrap/files/secrets.ts';
import type {WatcherInputs} from '../../bootstrap/watchers/watcher-files.ts';
import {readWatcherSecrets} from '../../bootstrap/watchers/watcher-files.ts';
import {namedBy} from '../../cluster/analysis/nodes/match-nodes.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {enteredTime} from '../../config/entered-time.ts';
import {localDocker} from '../../docker/local-docker.ts';
import {ownTarball, processors} from '../../install/own-tarball.ts';
import type {Tarball} from '../../install/tarball-file.ts';
import {bad, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import type {SshPrompter} from '../../ssh/ask.ts';
import {askNobody} from '../../ssh/ask.ts';
import type {Collector} from '../../watch/collector.ts';
import {rereadMonitor} from '../../watch/settled.ts';
import {configurationStatus, usageStatus} from '../command-line/exit-status.ts';
import {readNewPassword} from './new-password.ts';

/** The request with the node to replace as the configuration writes it. */
function withConfiguredNode(request: ChangeRequest, {hosts}: ClusterConfiguration): ChangeRequest {
  if (request.verb !== 'replace-node') return request;
  const containers = [...new Set(hosts.flatMap(({node}) => node?.container ?? []))];
  const [node, ...others] = namedBy(request.node, containers, name => [name]);
  return node === undefined || others.length > 0 ? request : {...request, node};
}

/** A bootstrap before it connects to its hosts. */
export type UnconnectedBootstrap = Omit<PasswordChangeContext, 'adapters'>;

/** How pgaf connects to the watchers, if it needs their backups. */
type PromptOptions = {ask: SshPrompter; signal: AbortSignal};

type Unfit = {ok: false; problem: Problem; status: number};

/** Reads all that a bootstrap needs from this machine: the configured cluster, a new password, and the backup to restore. */
export async function bootstrapContextFor(
  configuration: ClusterConfiguration,
  request: ChangeRequest,
  warn: (line: string) => void,
  asking: PromptOptions = {ask: askNobody, signal: new AbortController().signal},
): Promise<{ok: true; value: UnconnectedBootstrap} | Unfit> {
  const unfit = (problem: Problem, status: number): Unfit => ({ok: false, problem, status});
  const desired = desiredCluster(configuration);
  if (!desired.ok) return unfit(desired.problem, configurationStatus);
  const cluster = desired.value;
  if (request.verb === 'teardown' && cluster.misfit !== undefined) return unfit(cluster.misfit, configurationStatus);
  if (request.verb === 'teardown' && request.cluster !== cluster.name) {
    const message = `the configuration describes ${cluster.name}, not ${request.cluster}: nothing was changed`;
    return unfit({kind: 'configuration', message}, usageStatus);
  }
  if (
    request.verb === 'add-node' &&
    namedBy(request.node, cluster.nodes, ({host, container}) => [host, container]).length === 0
  ) {
    const message = `the configuration has no node ${request.node}`;
    const fix = 'first add its VM to `hosts` of the configuration, with a `node`';
    return unfit({kind: 'configuration', message, remedy: fix}, configurationStatus);
  }
  const password =
    request.verb === 'change-application-password'
      ? await readNewPassword(cluster.settings, request, makeSecrets(randomBytes).applicationPassword)
      : good(undefined);
  if (!password.ok) return unfit(password.problem, usageStatus);
  const backup =
    request.verb === 'restore'
      ? await backupToRestore(configuration, request.backup, request.at, warn, asking)
      : good(undefined);
  if (!backup.ok) return unfit(backup.problem, configurationStatus);
  const value: UnconnectedBootstrap = {
    cluster,
    configuration,
    fresh: makeSecrets(randomBytes),
    newPassword: password.value,
    backup: backup.value,
    archive: await desiredArchive(configuration, process.env),
    supplies: configuration.bootstrap.watch === undefined ? undefined : await watcherSupplies(configuration),
    choices: withConfiguredNode(request, configuration),
  };
  return {ok: true, value};
}

/** The tarball for each CPU and installed Node. Each keeps a temporary file until pgaf ends, so all bootstraps of a console share it. */
const tarballs = new Map<string, Promise<Outcome<Tarball>>>();

async function watcherSupplies(configuration: ClusterConfiguration): Promise<WatcherInputs> {
  const {newKey} = await import('../../ssh/login/new-key.ts');
  // This code runs from the bundle in dist.
  const packageFolder = fileURLToPath(new URL('..', import.meta.url));
  return {
    secrets: await readWatcherSecrets(configuration, process.env),
    timeZone: new Intl.DateTimeFormat().resolvedOptions().timeZone,
    author: operatorName(thisOperator(process.env)),
    newKey,
    async program(machine, installedNode = '') {
      const processor = processors[machine];
      if (processor === undefined) return bad('configuration', `a watcher needs x64 or arm64, and not ${machine}`);
      const key = `${processor} ${installedNode}`;
      const tarball = tarballs.get(key) ?? ownTarball(packageFolder, processor, {installedNode});
      tarballs.set(key, tarball);
      if (!(await tarball).ok) tarballs.delete(key);
      return tarball;
    },
  };
}

/** With an archive, `latest` means the archive, because it has later commits than any backup. */
async function backupToRestore(
  configuration: ClusterConfiguration,
  word: string,
  at: string | undefined,
  warn: (line: string) => void,
  asking: PromptOptions,
): Promise<Outcome<UnconnectedBootstrap['backup']>> {
  const {name, backup} = configuration;
  if (backup?.archive === undefined || (word !== 'latest' && !isStanzaOf(name, word))) {
    const list = () => askForEveryBackup(configuration, asking);
    if (at === undefined) return findBackup(word, folderOf(configuration), name, {now: Date.now(), warn, list});
    return bad('configuration', 'point-in-time recovery needs a WAL archive', {
      remedy: backup?.archive ? 'write latest in place of the backup' : 'the configuration needs its `backup.archive`',
    });
  }
  const moment = at === undefined ? good(undefined) : enteredTime('--at', at, Date.now());
  if (!moment.ok) return moment;
  const {at: time, shown} = moment.value ?? {};
  return good({id: `archive ${word} ${at ?? 'whole'}`, stanza: word === 'latest' ? undefined : word, time, shown});
}

/** The adapters of a bootstrap that works over the connections of a collector. */
export function adaptersOn(
  configuration: ClusterConfiguration,
  collector: Pick<Collector, 'host' | 'snapshot' | 'subscribe' | 'refresh'>,
): TaskAdapters {
  const {host, snapshot, refresh} = collector;
  return {
    host,
    snapshot,
    refresh,
    rereadMonitor: () => rereadMonitor(collector),
    ownDocker: localDocker(process.env),
    lastBackup: () => newestAnywhere(configuration, host),
    random: randomBytes,
    now: Date.now,
  };
}
