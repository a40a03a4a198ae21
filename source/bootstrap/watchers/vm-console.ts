import type {CommandStep} from '../../actions/action.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {HostEntry} from '../../config/schema/configuration-schema.ts';
import {type HostLogin, localText} from '../../config/shared/local-file.ts';
import type {ReadableConfiguration} from '../../config/shared/stored-configuration.ts';
import {vmClustersFolder} from '../../config/watchers-key.ts';
import {watcherHome} from '../../docker/watcher/watcher-volume.ts';
import {surveyForInstallation} from '../../install/install-on-host.ts';
import {installScript, printPins} from '../../install/install-scripts.ts';
import {programText} from '../../programs/program-text.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {projectName} from '../files/compose-project.ts';
import {type SshdFacts, writeScript} from './watcher-files.ts';

const consoleScript = programText('install/vm-console.sh');

function folderOf(cluster: string): string {
  return `~/${vmClustersFolder}/${projectName(cluster)}`;
}

function consoleStep(
  host: string,
  cluster: string,
  task: 'configure' | 'key' | 'note' | 'remove',
  title: string,
): CommandStep {
  const argv = ['sh', '-c', consoleScript, 'console', task, projectName(cluster)];
  return {kind: 'command', host, title: `${host}: ${title}`, argv, isRepeatable: true, deadlineSeconds: 120};
}

/** Writes the configuration with which `pgaf` on a VM reaches all VMs, with the key of the watchers. */
export function consoleConfigurationStep(
  host: string,
  stored: ReadableConfiguration,
  {name, hosts}: ClusterConfiguration,
  sshds: readonly SshdFacts[],
): CommandStep {
  const folder = folderOf(name);
  const loginTo = (other: HostEntry): HostLogin => ({
    address: other.clusterAddress,
    port: (sshds.find(each => each.host === other.name) ?? sshds[0])?.port,
    user: (hosts.find(each => each.name === other.name)?.ssh ?? stored.logins.find(each => each.host === other.name))
      ?.user,
    identityFile: [`${folder}/key`, `${folder}/former-key`],
    knownHostsFile: `${folder}/known_hosts`,
    jump: 'none',
  });
  const input = writeScript([
    ...stored.secrets.map((secret, index) => [`secret-${index + 1}`, secret] as const),
    ['pgaf.yaml', localText(stored, loginTo, number => `${folder}/secret-${number}`)],
  ]);
  return {...consoleStep(host, name, 'configure', 'write the configuration of its console'), input};
}

export function consoleKeyStep(
  host: string,
  cluster: string,
  key: {private: string; public: string},
  knownHosts: string,
  tested: readonly string[],
): CommandStep {
  const input = writeScript([
    ['key.pub', key.public],
    ['key', key.private],
    ['known_hosts', knownHosts],
    testedFile(tested),
  ]);
  return {...consoleStep(host, cluster, 'key', 'write the key of its console'), input};
}

/** Every VM remembers the receivers that work, because any VM may be replaced. */
export function testedReceiversStep(host: string, cluster: string, hashes: readonly string[]): CommandStep {
  return {
    ...consoleStep(host, cluster, 'note', 'note that the receivers work'),
    input: writeScript([testedFile(hashes)]),
  };
}

function testedFile(hashes: readonly string[]): readonly [path: string, text: string] {
  return ['tested-receivers', `${hashes.join(' ')}\n`];
}

export function consoleRemovalStep(host: string, cluster: string): CommandStep {
  return consoleStep(host, cluster, 'remove', 'remove its console');
}

/** Arguments: the prefix, the name of the installed program, the checksum of its Node, and the words before a command that sees the volume. `installScript` follows on standard input. */
const fromVolumeScript = `set -e; prefix=$1 installed=$2 node=$3 there=${watcherHome}/.local/lib/pgaf; shift 3
name=$("$@" readlink "$there/current" </dev/null); file=$prefix/lib/pgaf/incoming-$name
if [ "$name" != "$installed" ]; then
  mkdir -p "$prefix/lib/pgaf"; trap 'rm -f "$file"' EXIT
  known="--exclude=$name/node/libexec --exclude=$name/node/LICENSE"
  [ -n "$node" ] && [ "$("$@" ${printPins} "$there/$name/package.json" </dev/null)" = "$node" ] || known=
  "$@" tar -C "$there" -b 256 $known -cf - "$name" </dev/null >"$file"
  sh -s -- "$prefix" "$name" "$(wc -c <"$file")" ''
fi
readlink "$HOME/.config/pgaf/config.yaml" || :`;

/** The program is there twice for a moment, and the node beside it needs the disk more. */
const neededKilobytes = 1024 ** 2;

/** Installs the watcher's pgaf as a command of its VM, without a second upload. Returns what keeps a plain `pgaf` from opening the cluster there. */
export async function installConsole(
  host: HostConnection,
  cluster: string,
  inVolume: readonly string[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const failure = (why: string) => `pgaf is not installed on ${host.name}: ${why}. \`pgaf update\` tries again.`;
  const target = await surveyForInstallation(host, signal);
  if (!target.ok) return failure(target.problem.message);
  const {prefix, installed, foreignCommand, freeKilobytes} = target.value;
  if (foreignCommand !== undefined) return failure(`${foreignCommand} is in the way`);
  if (freeKilobytes < neededKilobytes) return failure(`${prefix} has less than 1 GB free`);
  const argv = [
    'sh',
    '-c',
    fromVolumeScript,
    'install',
    prefix,
    installed?.name ?? '',
    installed?.node ?? '',
    ...inVolume,
  ];
  const ran = await host.run(argv, {deadlineMs: 300_000, signal, stdin: installScript});
  if (!ran.ok) return failure(ran.problem.message);
  if (ran.value.exitCode !== 0) return failure(ran.value.stderr.trim().split('\n').at(-1) ?? '');
  return ran.value.stdout.includes(`clusters/${projectName(cluster)}/`)
    ? undefined
    : `${host.name} has another default configuration. Type there: pgaf --config ${folderOf(cluster)}/pgaf.yaml`;
}
