import type {CommandStep, FunctionStep, Progress, Situation, Step, StepTools} from '../../actions/action.ts';
import {parallelSteps} from '../../actions/run/parallel-steps.ts';
import {inOrderOfLead, watcherName, workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import {dockerByHost} from '../../config/configuration.ts';
import {testedReceiversVariable} from '../../config/receivers.ts';
import {keyMark} from '../../config/watchers-key.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {untestedFile, watcherHome, withWatcherVolume} from '../../docker/watcher/watcher-volume.ts';
import {installArchive, surveyForInstallation} from '../../install/install-on-host.ts';
import {archiveName} from '../../install/install-scripts.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {fewNames} from '../../text/words.ts';
import type {BootstrapContext, HostInspection} from '../apply/inspect-hosts.ts';
import {watcherMebibytes} from '../files/container-memory.ts';
import {newestStored} from './plan-stored-configuration.ts';
import {sectionsOf, type WatchersPlan} from './plan-watchers.ts';
import {watcherLabel} from './survey-watchers.ts';
import {alertTest, connectionTest, testWatcher, type WatcherTestCommand} from './test-watcher.ts';
import {consoleConfigurationStep, consoleKeyStep, installConsole, testedReceiversStep} from './vm-console.ts';
import {
  authorizedLine,
  authorizeScript,
  hashOf,
  knownHosts,
  type WatcherInputs,
  watcherConfiguration,
  watcherProgram,
  writeFilesScript,
  writeScript,
} from './watcher-files.ts';

/** A watcher must not harm the node beside it. If the VM runs out of memory, the kernel kills the watcher first. */
const limits = [
  '--memory',
  `${watcherMebibytes}m`,
  '--cpus',
  '1',
  '--oom-score-adj',
  '500',
  '--cap-drop',
  'ALL',
  '--read-only',
];
const logging = ['--log-driver', 'json-file', '--log-opt', 'max-size=10m', '--log-opt', 'max-file=2'];

type WatcherDeployment = Extract<WatchersPlan, {settings: string}> & {key: {private: string; public: string}};

/** The steps that create all watchers afresh, with a new key. All try their connections before an old one is removed. */
export function startSteps(
  {configuration, adapters}: BootstrapContext,
  {cluster, surveys: hostSurveys, storing}: HostInspection,
  supplies: WatcherInputs,
  {kind, surveys, settings, secrets, receivers, key}: WatcherDeployment,
  noConsole: (why: string) => void,
): readonly Step[] {
  const name = watcherName(cluster);
  const docker = (host: string) => dockerOn(dockerByHost(configuration), host);
  // The first one leads even if an interrupted update leaves the others with another order.
  const hosts = inOrderOfLead(configuration.hosts).flatMap(host => (host.watcher === undefined ? [] : host.name));
  const inVolume = (host: string, network?: string) =>
    withWatcherVolume(docker(host), {volume: name, image: cluster.image}, network);
  const step = (host: string, title: string, argv: readonly string[]): CommandStep => ({
    kind: 'command',
    host,
    title: `${host}: ${title}`,
    argv,
    isRepeatable: true,
    deadlineSeconds: 120,
  });
  const onHost = (
    host: string,
    title: string,
    work: (host: HostConnection, tools: StepTools) => Promise<Outcome<undefined>>,
  ): FunctionStep => ({
    kind: 'function',
    host,
    title: `${host}: ${title}`,
    async work(tools) {
      const connection = adapters.host(host);
      return connection === undefined ? bad('not-connected', `${host} is not connected`) : work(connection, tools);
    },
  });
  const testStep = (host: string, what: WatcherTestCommand, ...variables: readonly string[]): FunctionStep => {
    const argv = [...inVolume(host, 'host'), ...variables, ...watcherProgram, ...what.words];
    return {...onHost(host, what.title, (on, {signal}) => testWatcher(on, argv, what, signal)), argv};
  };
  const input = writeFilesScript({
    configuration: watcherConfiguration(
      configuration,
      cluster,
      surveys,
      newestStored(surveys)?.timeZone ?? supplies.timeZone,
    ),
    hosts: knownHosts(cluster, surveys),
    key: key.private,
    secrets,
    isUntested: receivers.some(({isTested}) => !isTested),
  });
  const addresses = hostSurveys.flatMap(survey => survey.addresses);
  const authorize = ['sh', '-c', authorizeScript, 'authorize', keyMark(cluster)];
  const label = [settings, hashOf(key.public.trim().split(' ')[1]), ...sectionsOf(configuration)].join(':');
  const run = (host: string) => [
    ...[...docker(host), 'run', '--detach', '--name', name, '--label', `${watcherLabel}=${label}`],
    ...['--restart', 'unless-stopped', '--network', 'host', '--tmpfs', '/tmp', ...limits, ...logging],
    ...['--volume', `${name}:${watcherHome}`, '--env', `PGAF_WATCHER=${host}`],
    ...['--entrypoint', 'env', cluster.image, ...watcherProgram, 'serve'],
  ];
  const hashes = receivers.map(({hash}) => hash);
  const tested = receivers.flatMap(({hash, isTested}) => (isTested ? hash : []));
  const skipped = `${testedReceiversVariable}=${receivers.flatMap(({isTested}, index) => (isTested ? index : [])).join()}`;
  const testSteps = (host: string): readonly Step[] => {
    if (tested.length < hashes.length)
      return [
        testStep(host, alertTest, skipped),
        ...onAll('tell the watchers', each => ({
          ...step(each, 'tell its watcher', [...inVolume(each), 'sh', '-s']),
          input: writeScript([[untestedFile, '']]),
        })),
        ...surveys.map(each => testedReceiversStep(each.host, cluster.name, hashes)),
      ];
    const callsHeartbeat = kind === 'start' && hashes.length > 0 && configuration.heartbeat !== undefined;
    return callsHeartbeat ? [testStep(host, {...alertTest, title: 'call the heartbeat'}, skipped)] : [];
  };
  const onAll = (title: string, stepOn: (host: string) => Step) =>
    parallelSteps(
      surveys.map(({host}) => stepOn(host)),
      title,
    );
  return [
    ...onAll('copy pgaf to the VMs', host =>
      onHost(host, 'copy pgaf', (on, tools) => copyProgram(behind(on, inVolume(host)), supplies, tools)),
    ),
    ...onAll("write the watchers' configuration, key and secrets", host => ({
      ...step(host, "write the watcher's configuration, key and secrets", [...inVolume(host), 'sh', '-s']),
      input,
    })),
    ...onAll('write the key of the consoles on the VMs', host =>
      consoleKeyStep(host, cluster.name, key, knownHosts(cluster, surveys), tested),
    ),
    ...(storing?.kind === 'current'
      ? onAll('write their configuration', host =>
          consoleConfigurationStep(host, storing.stored, configuration, surveys),
        )
      : []),
    ...surveys.flatMap(survey => [
      ...(hosts.includes(survey.host) || survey.container === undefined
        ? []
        : [step(survey.host, 'remove the watcher', [...docker(survey.host), 'rm', '--force', name])]),
      step(survey.host, "admit the watchers' key", [...authorize, authorizedLine(cluster, key.public, addresses)]),
    ]),
    ...parallelSteps(
      hosts.map(host => testStep(host, connectionTest)),
      'try the connections of the watchers',
    ),
    // One after the other, so that the others go on watching.
    ...hosts.flatMap((host): readonly Step[] => [
      ...(surveys.some(each => each.host === host && each.container !== undefined)
        ? [step(host, 'remove the old watcher', [...docker(host), 'rm', '--force', name])]
        : []),
      {kind: 'command', host, title: `${host}: start the watcher`, argv: run(host), deadlineSeconds: 120},
    ]),
    // The watchers work without a console, so a failure here is only reported.
    ...onAll('install the command pgaf on the VMs', host =>
      onHost(host, 'install the command pgaf', async (on, {signal}) => {
        const why = await installConsole(on, cluster.name, inVolume(host), signal);
        if (why !== undefined) noConsole(why);
        return good(undefined);
      }),
    ),
    // After their start, so that a receiver that fails does not stop the backups.
    ...hosts.slice(0, 1).flatMap(testSteps),
    {
      kind: 'wait',
      host: cluster.monitor.host,
      deadlineSeconds: 120,
      title: 'wait until one watcher leads',
      until: (before, now) => oneLeads(hosts, before, now),
    },
  ];
}

/** A connection whose commands run behind `prefix`, such as in a container. */
function behind(host: HostConnection, prefix: readonly string[]): HostConnection {
  return {
    ...host,
    run: (argv, options) => host.run([...prefix, ...argv], options),
    session: (argv, options) => host.session([...prefix, ...argv], {...options, afterLoss: ['true']}),
  };
}

async function copyProgram(
  host: HostConnection,
  {program}: WatcherInputs,
  {signal, transferred}: StepTools,
): Promise<Outcome<undefined>> {
  const target = await surveyForInstallation(host, signal);
  if (!target.ok) return target;
  const archive = await program(target.value.machine, target.value.installed?.node);
  if (!archive.ok) return archive;
  if (target.value.installed?.name === archiveName(archive.value)) return good(undefined);
  const progress = (bytes: number) =>
    transferred({what: `pgaf to ${host.name}`, bytes, totalBytes: archive.value.length});
  const installed = await installArchive(host, target.value, archive.value, progress, signal);
  return installed.ok ? good(undefined) : installed;
}

function oneLeads(hosts: readonly string[], before: Situation, {snapshot}: Situation): Progress {
  const fresh = snapshot.hosts.filter(({watching}) => (watching?.at ?? 0) > before.now);
  const working = workingWatchers(fresh);
  const silent = hosts.filter(host => working.every(each => each.host !== host));
  if (silent.length > 0) return {state: 'pending', waitingFor: `the watcher on ${fewNames(silent)} to answer`};
  const [leader, second] = working.filter(({lead}) => lead !== undefined);
  return leader?.lead?.hasVerdict === true && second === undefined
    ? {state: 'done', message: `the watcher on ${leader.host} leads`}
    : {state: 'pending', waitingFor: 'one watcher to lead'};
}
