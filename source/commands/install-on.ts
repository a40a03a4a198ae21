import {openSync} from 'node:fs';
import {dirname} from 'node:path';
import {fileURLToPath} from 'node:url';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {findConfiguration} from '../config/find-configuration.ts';
import {type LoadOptions, loadConfiguration} from '../config/load-configuration.ts';
import {parseConfiguration} from '../config/parsing/parse-configuration.ts';
import {readTextFile} from '../config/read-text-file.ts';
import type {ConfigurationFile} from '../config/schema/configuration-schema.ts';
import {selectCluster} from '../config/select-cluster.ts';
import {parseHop} from '../config/ssh-config/jump-chain.ts';
import {resolveHost} from '../config/ssh-config/resolve-host.ts';
import {optionsReader} from '../config/ssh-config/ssh-client.ts';
import {copyConfiguration, portableConfiguration} from '../install/copy-configuration.ts';
import {installArchive, surveyForInstallation} from '../install/install-on-host.ts';
import {archiveName, type InstallTarget} from '../install/install-scripts.ts';
import {ownTarball, processors} from '../install/own-tarball.ts';
import {readTarball, type Tarball} from '../install/tarball-file.ts';
import {bad, errorText, good, type Outcome, type Problem} from '../outcome/outcome.ts';
import {firstLink, type HostConnection} from '../ssh/host-connection.ts';
import type {HostSettings} from '../ssh/host-settings.ts';
import {openHost} from '../ssh/keep-connected.ts';
import {safeLine} from '../text/safe-line.ts';
import {size} from '../text/size.ts';
import {configurationStatus, unreachableStatus, usageStatus} from './command-line/exit-status.ts';
import type {CommandIo} from './io/command-io.ts';
import {reportProblem} from './io/report-problem.ts';
import {installServiceOn} from './serve/install-on-host.ts';

/** The arguments of `pgaf install-on`. `archive` is installed instead of the running program. `load` says where to look for a configuration. */
type InstallOn = {
  host: string;
  cluster: string | undefined;
  archive: string | undefined;
  /** Also installs the service of `pgaf serve` there. */
  serve?: boolean;
  load: LoadOptions;
  /** The file that runs as `pgaf`. */
  program: URL;
};

/**
 * `pgaf install-on HOST`: copies this program and its Node.js to a host, or installs an archive from `npm run package`. Exit status: 0 installed, 1
 * failed, 64 unknown host or archive, 69 no connection, 78 configuration error.
 */
export async function installOn(given: InstallOn, io: CommandIo): Promise<number> {
  const settings = await settingsOf(given);
  if (!settings.ok) return reportProblem(settings.problem, configurationStatus, io);
  const host = openHost(settings.value, {ask: io.ask, now: Date.now, random: Math.random});
  try {
    const link = await firstLink(host);
    if (!link.ok) return reportProblem(link.problem, unreachableStatus, io);
    const survey = await surveyForInstallation(host, io.signal);
    if (!survey.ok) return reportProblem(survey.problem, 1, io);
    const archive = await archiveFor(survey.value, given);
    if (!archive.ok) return reportProblem(archive.problem, usageStatus, io);
    const refusal = refusalOf(survey.value, archive.value, given.host);
    if (refusal !== undefined) return reportProblem(refusal, 1, io);
    const before = survey.value.installed;
    if (before?.name === archiveName(archive.value)) {
      io.stdout(`${given.host} has this version already: pgaf ${safeLine(before.version)}\n`);
      return await configure(host, survey.value, given, io);
    }
    const outcome = await installArchive(
      host,
      survey.value,
      archive.value,
      progress(given.host, archive.value, io),
      io.signal,
    );
    if (!outcome.ok) return reportProblem(outcome.problem, 1, io);
    const {version, command, inPath, otherInPath} = outcome.value;
    const replaced = before === undefined ? '' : `, in place of ${before.version || 'one that did not start'}`;
    const lines = [
      `pgaf ${version} is installed on ${given.host}${replaced}: ${command}`,
      ...(inPath
        ? []
        : [
            `${dirname(command)} is not in the PATH there${otherInPath === undefined ? '' : `, and \`pgaf\` starts ${otherInPath}`}.`,
          ]),
      `start it: ssh -t ${given.host} ${inPath ? 'pgaf' : command}`,
    ];
    io.stdout(`${lines.map(safeLine).join('\n')}\n`);
    return await configure(host, survey.value, given, io);
  } finally {
    await host.close();
  }
}

/** Copies the configuration, and installs the service if that is wanted. Returns the exit status. */
async function configure(
  host: HostConnection,
  {prefix, sshdPort}: InstallTarget,
  given: InstallOn,
  io: CommandIo,
): Promise<number> {
  const loaded = await loadConfiguration(given.load);
  // Without --serve, no configuration is needed. An invalid one would have ended the command earlier.
  if (!loaded.ok) return given.serve === true ? reportProblem(loaded.problem, configurationStatus, io) : 0;
  const {file, clusters} = loaded.value;
  const text = await readTextFile(file, file);
  const parsed = text.ok ? parseConfiguration(text.value, file) : text;
  if (!parsed.ok) return reportProblem(parsed.problem, 1, io);
  const {content} = parsed.value;
  const chosen = clusters.filter(({name}) => (given.cluster ?? name) === name);
  const ofHost = chosen.filter(({hosts}) => given.cluster !== undefined || hosts.some(({name}) => name === given.host));
  const status = ofHost.length === 0 ? 0 : await sendConfiguration(host, content, ofHost, sshdPort, io);
  if (status !== 0 || given.serve !== true) return status;
  const selected = selectCluster(loaded.value, {cluster: given.cluster ?? chosen[0]?.name});
  if (!selected.ok) return reportProblem(selected.problem, configurationStatus, io);
  const configuration = {...loaded.value, clusters: chosen};
  const command = `${prefix}/bin/pgaf`;
  return installServiceOn(host, {configuration, content, command, sshdPort, variables: given.load.environment}, io);
}

/** Copies the configuration of these clusters, so that a console on the host can use it. Returns the exit status. */
async function sendConfiguration(
  host: HostConnection,
  content: ConfigurationFile,
  clusters: readonly ClusterConfiguration[],
  sshdPort: number,
  io: CommandIo,
): Promise<number> {
  const brought = await copyConfiguration(
    host,
    portableConfiguration({...content, heartbeat: undefined}, clusters, sshdPort),
  );
  if (!brought.ok) return reportProblem(brought.problem, 1, io);
  const lines = brought.value.isWritten
    ? [
        `the configuration of ${clusters.map(({name}) => name).join(', ')} is in ${brought.value.file} there, without your keys and onChange`,
        'pgaf there needs an SSH key for the hosts: log in with `ssh -A` to use the keys of your agent',
      ]
    : [`${brought.value.file} was written or changed there, and stays as it is`];
  io.stdout(`${lines.map(safeLine).join('\n')}\n`);
  return 0;
}

/** Finds the SSH settings of the host in the configuration, or else in ssh_config. So the command also works without a configuration. */
async function settingsOf({host, cluster, load}: InstallOn): Promise<Outcome<HostSettings>> {
  const found = await findConfiguration(load);
  if (found.ok || load.file !== undefined) {
    const configuration = await loadConfiguration(load);
    if (!configuration.ok) return configuration;
    const clusters = configuration.value.clusters.filter(({name}) => cluster === undefined || name === cluster);
    const [configured, other] = clusters.flatMap(({hosts}) => hosts.filter(({name}) => name === host));
    if (other !== undefined && JSON.stringify(other.ssh) !== JSON.stringify(configured?.ssh)) {
      return bad('configuration', `several clusters have a host ${host}`, {
        remedy: 'choose one with --cluster NAME',
      });
    }
    if (configured !== undefined) return good(configured.ssh);
  }
  const hop = parseHop(host);
  if (hop === undefined) {
    return bad('configuration', `${host} is not the name of a host`, {
      remedy: 'give a host of the configuration, an alias of ssh_config, or [user@]host[:port]',
    });
  }
  const context = {...load, readOptions: await optionsReader(load), directory: load.workingDirectory};
  return resolveHost(hop.destination, {user: hop.user, port: hop.port}, context);
}

async function archiveFor(
  {system, machine}: InstallTarget,
  {host, archive, program}: InstallOn,
): Promise<Outcome<Tarball>> {
  const processor = processors[machine];
  if (system !== 'Linux' || processor === undefined)
    return bad('configuration', `${host} is ${system} on ${machine}; pgaf runs on Linux with x64 or arm64`);
  if (archive !== undefined) return readArchive(archive, processor, host);
  return ownTarball(fileURLToPath(new URL('..', program)), processor);
}

async function readArchive(file: string, processor: string, host: string): Promise<Outcome<Tarball>> {
  const named = /linux-(x64|arm64)\.tar\.gz$/.exec(file)?.[1];
  if (named !== undefined && named !== processor) {
    return bad('configuration', `${file} is for linux-${named}, and ${host} is linux-${processor}`, {
      remedy: `give pgaf-VERSION-linux-${processor}.tar.gz`,
    });
  }
  try {
    const archive = await readTarball(openSync(file, 'r'));
    if (archive.unpackedBytes !== undefined) return good(archive);
    return bad('configuration', `${file} is not a pgaf tarball`, {remedy: '`npm run package` creates one'});
  } catch (error) {
    return bad('configuration', `${file} cannot be read: ${errorText(error)}`);
  }
}

function refusalOf(
  {foreignCommand, freeKilobytes, prefix}: InstallTarget,
  archive: Tarball,
  host: string,
): Problem | undefined {
  if (foreignCommand !== undefined) {
    return bad('configuration', `${foreignCommand} on ${host} was not installed by \`pgaf install-on\``, {
      remedy: 'remove it there, or update it the way it was installed',
    }).problem;
  }
  const needed = archive.length + (archive.unpackedBytes ?? 0);
  if (freeKilobytes * 1024 >= needed) return undefined;
  return bad(
    'configuration',
    `${prefix} on ${host} has ${size(freeKilobytes * 1024)} free, and pgaf needs ${size(needed)}`,
    {
      remedy: 'free disk space there, and run the command again',
    },
  ).problem;
}

/** Prints the progress of the copy: one line at the start, and one after each quarter. */
function progress(host: string, archive: Tarball, io: CommandIo): (bytes: number) => void {
  const whole = size(archive.length);
  io.stderr(`copying ${whole} to ${host}\n`);
  let quarters = 0;
  return bytes => {
    const now = Math.floor((4 * bytes) / archive.length);
    if (now === quarters) return;
    quarters = now;
    io.stderr(`  ${size(bytes)} of ${whole}\n`);
  };
}
