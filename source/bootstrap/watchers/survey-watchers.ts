import {watcherName} from '../../cluster/readings/containers/watcher-reading.ts';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {parseStored, type StoredConfiguration} from '../../config/shared/stored-configuration.ts';
import {keyMark} from '../../config/watchers-key.ts';
import {storedConfigurationArgv} from '../../docker/watcher/watcher-volume.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {projectName} from '../files/compose-project.ts';
import type {SshdFacts} from './watcher-files.ts';

/** The label of a watcher's container: the hash of its settings, the hash of its key, and the sections of the configuration that it has. */
export const watcherLabel = 'pgaf.watcher';

export type WatcherSurvey = SshdFacts & {
  container: {isRunning: boolean; settings: string; key: string; sections: readonly string[]} | undefined;
  /** The public key that authorized_keys has for the watchers. */
  authorizedKey: string | undefined;
  hasVolume: boolean;
  /** The hashes of the receivers that have accepted a test alert from a VM. An earlier pgaf kept none. */
  tested?: readonly string[] | undefined;
  stored?: StoredConfiguration | undefined;
};

/** Prints facts about the watcher of a host. Arguments: its name, the mark of its key, the folder of its console, and the docker command. */
export const watcherSurveyScript = `name=$1 mark=$2 console=$HOME/.config/pgaf/clusters/$3; shift 3
sed 's/^/tested /' "$console/tested-receivers" 2>/dev/null
echo "sshd $SSH_CONNECTION"
awk '{print "host-key", $1, $2}' /etc/ssh/ssh_host_*_key.pub 2>/dev/null
MARK=$mark awk '$NF == ENVIRON["MARK"] {print "authorized", $(NF - 1)}' "$HOME/.ssh/authorized_keys" 2>/dev/null
"$@" ps --all --filter label=${watcherLabel} --format 'container {{.Names}} {{.State}} {{.Label "${watcherLabel}"}}' &&
  "$@" volume ls --filter "name=$name" --format 'volume {{.Name}}'`;

/** Looks at the watcher of a host, and changes nothing. */
export async function surveyWatcher(
  cluster: Pick<ClusterConfiguration, 'name'>,
  {name: host, docker, node, monitor}: Pick<HostConfiguration, 'name' | 'docker' | 'node' | 'monitor'>,
  connection: Pick<HostConnection, 'run'> | undefined,
): Promise<Outcome<WatcherSurvey>> {
  const name = watcherName(cluster);
  const argv = [
    'sh',
    '-c',
    watcherSurveyScript,
    'watcher',
    name,
    keyMark(cluster),
    projectName(cluster.name),
    ...docker,
  ];
  const ran = (await connection?.run(argv, {deadlineMs: 15_000})) ?? bad('not-connected', `${host} is not connected`);
  if (!ran.ok) return ran;
  if (ran.value.exitCode !== 0) return bad('command-failed', `Docker on ${host}: ${ran.value.stderr.trim()}`);
  const lines = ran.value.stdout.split('\n').map(line => line.split(' '));
  const all = (kind: string) => lines.flatMap(([first, ...words]) => (first === kind ? [words] : []));
  const [, state, label] = all('container').find(([each]) => each === name) ?? [];
  const [settings = '', key = '', ...sections] = label?.split(':') ?? [];
  const hasVolume = all('volume').some(([each]) => each === name);
  const server = (node ?? monitor)?.container;
  const stored =
    hasVolume && server !== undefined
      ? await connection?.run(storedConfigurationArgv(docker, name, server), {deadlineMs: 30_000})
      : undefined;
  if (stored?.ok === false) return stored;
  return good({
    host,
    port: Number(all('sshd')[0]?.[3] ?? 22),
    hostKeys: all('host-key').map(words => words.join(' ')),
    authorizedKey: all('authorized')[0]?.[0],
    hasVolume,
    tested: all('tested')[0],
    stored: parseStored(stored?.value.stdout ?? ''),
    container: label === undefined ? undefined : {isRunning: state === 'running', settings, key, sections},
  });
}
