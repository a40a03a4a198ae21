import type {FunctionStep, Step, StepTools} from '../../actions/action.ts';
import {dockerByHost} from '../../config/configuration.ts';
import {routerContainer} from '../../config/router-settings.ts';
import {dockerOn, execTarget} from '../../docker/container-command.ts';
import {syncDisks} from '../../docker/data/sync-disks.ts';
import {installGuardStatements} from '../../monitor/install-guard.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {parameterRefusal} from '../checks/parameter-checks.ts';
import {imageMistake} from '../checks/software-check.ts';
import {databaseScript} from '../files/application.ts';
import {usualLocale} from '../files/compose-file.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {passwordFile} from '../files/password-file.ts';
import {internalVerifier, scramVerifier, secretsFile} from '../files/secrets.ts';
import {type BootstrapStep, titleOf} from '../plan/step.ts';
import {argvOf} from '../plan/step-argv.ts';
import {surveySoftware} from '../survey/image/software.ts';
import {buildImage} from './build-image.ts';
import {containerDiagnoser} from './container-trouble.ts';
import {imageHere, imageOn, transferImage} from './copy-image.ts';
import type {BootstrapContext} from './inspect-hosts.ts';
import {pullImage} from './pull-image.ts';
import {restoreFromArchive} from './restore-archive.ts';
import {restoreBackup} from './restore-backup.ts';
import {settingConditions} from './setting-checks.ts';
import {type BootstrapWaitContext, monitorAnswers, nodeComes, nodesSettle} from './wait-steps.ts';

type Work = FunctionStep['work'];

const commandDeadlineSeconds = 300;

/** Turns the steps of a plan into the steps of an action, with the waits between them. The last step waits until all nodes are up. */
export function actionSteps(
  cluster: DesiredCluster,
  planned: readonly BootstrapStep[],
  {configuration, adapters}: Pick<BootstrapContext, 'configuration' | 'adapters'>,
): readonly Step[] {
  const commands = dockerByHost(configuration);
  const docker = (host: string) => dockerOn(commands, host);
  const waits: BootstrapWaitContext = {
    cluster,
    refresh: adapters.refresh,
    troubles: () => containerDiagnoser({...adapters, docker}),
  };
  /** The outcomes of the copies of an image, by the host that gets it. */
  const copies = new Map<string, Outcome<undefined> | undefined>();

  const onHost =
    (name: string, work: (host: HostConnection, tools: StepTools) => ReturnType<Work>): Work =>
    async tools => {
      const host = adapters.host(name);
      return host === undefined ? bad('configuration', `host ${name} is not in the configuration`) : work(host, tools);
    };

  /** After a power failure Docker would list a new image whose files are empty, and a second run would keep it. */
  const synced =
    (host: string, work: Work): Work =>
    async (tools, command) => {
      const outcome = await work(tools, command);
      if (outcome.ok) await syncDisks(adapters.host(host), tools.signal);
      return outcome;
    };

  /** The first step of a copy serves all hosts that get the image from the same source. The others report their part of it. */
  function copyImage(step: BootstrapStep & {kind: 'image' | 'own-image'}): Work {
    const from = step.kind === 'image' ? step.from : undefined;
    const alike = planned.filter(each => each === step || (each.kind === 'image' && each.from === from));
    return onHost(from ?? step.host, async (origin, tools) => {
      if (!copies.has(step.host)) {
        const hosts = alike.flatMap(({host}) => adapters.host(host) ?? []);
        const targets = hosts.map(host => ({host, docker: docker(host.name)}));
        const source =
          from === undefined ? imageHere(adapters.ownDocker) : imageOn({host: origin, docker: docker(from)});
        const outcomes = await transferImage(step.image, source, targets, tools);
        for (const [index, {name}] of hosts.entries()) copies.set(name, outcomes[index]);
      }
      return copies.get(step.host) ?? bad('configuration', `host ${step.host} is not in the configuration`);
    });
  }

  function workOf(step: BootstrapStep): Work | undefined {
    switch (step.kind) {
      case 'image':
      case 'own-image':
        return copyImage(step);
      case 'pull':
        return onHost(step.host, (host, {transferred, signal}) =>
          pullImage(host, step, (bytes, totalBytes) => transferred({what: step.image, bytes, totalBytes}), signal),
        );
      case 'build':
        return onHost(step.host, (host, tools) => buildImage(step, host, tools));
      case 'check-image':
        return onHost(step.host, (host, {signal}) => checkImage(step, host, signal));
      case 'restore':
        return onHost(step.host, (host, tools) => {
          const {backup} = step;
          return 'folder' in backup
            ? restoreBackup({...step, backup}, host, adapters, tools)
            : restoreFromArchive({...step, backup}, cluster, {host, random: adapters.random}, tools);
        });
      default:
        return undefined;
    }
  }

  /** The log of the container in which a command has failed. */
  function diagnosisOf(host: string, argv: readonly string[]): Pick<Step, 'diagnose'> {
    const names = [...[cluster.monitor, ...cluster.nodes].map(each => each.container), routerContainer(cluster)];
    const container = execTarget(argv, names);
    return container === undefined ? {} : {diagnose: () => waits.troubles()({host, container})};
  }

  function stepOf(step: BootstrapStep): Step {
    const shown = {host: step.host, argv: argvOf(step, docker), title: titleOf(step)};
    const work = workOf(step);
    if (work !== undefined)
      return {kind: 'function', ...shown, work: step.kind === 'check-image' ? work : synced(step.host, work)};
    const input = inputOf(step, cluster, adapters.random);
    const proof = step.kind === 'command' ? step.proof : undefined;
    return {
      kind: 'command',
      ...shown,
      // The same command resumes a bootstrap, so each of its steps has to bear a second run.
      isRepeatable: true,
      deadlineSeconds: commandDeadlineSeconds,
      ...diagnosisOf(step.host, shown.argv),
      ...(input !== undefined && {input}),
      ...(proof && {proof: () => proof}),
      ...(step.kind === 'setting' && step.change && settingConditions(step.change)),
    };
  }

  return [...planned.flatMap(step => [stepOf(step), ...waitAfter(step, waits)]), nodesSettle(waits)];
}

/** What the command of a step reads from standard input. A server gets only the verifier of a password. */
function inputOf(
  step: BootstrapStep,
  {settings}: DesiredCluster,
  random: (bytes: number) => Buffer,
): string | undefined {
  switch (step.kind) {
    case 'file':
    case 'application':
      return step.content;
    case 'secrets':
      return secretsFile(step.secrets);
    case 'password':
      return `alter role ${step.role} password '${internalVerifier(step.password, random(16))}';\n`;
    case 'pgpass':
      return passwordFile(step.passwords);
    case 'database':
      return databaseScript(step.database, scramVerifier(step.password, random(16)), settings.locale ?? usualLocale);
    case 'guard':
      return installGuardStatements;
    case 'server':
      return step.input;
    case 'router':
    case 'archive':
      return step.secret;
    default:
      return undefined;
  }
}

function waitAfter(step: BootstrapStep, waits: BootstrapWaitContext): readonly Step[] {
  if (step.kind === 'command') return step.serves === undefined ? [] : [nodeComes(waits, step.serves, 'is up')];
  if (step.kind !== 'container' || step.waitsFor === 'nothing') return [];
  if (step.waitsFor === 'monitor') return [monitorAnswers(waits)];
  return [nodeComes(waits, step.container, step.waitsFor === 'primary' ? 'is up' : 'is registered')];
}

async function checkImage(
  {argv, needs}: BootstrapStep & {kind: 'check-image'},
  host: HostConnection,
  signal: AbortSignal,
): Promise<Outcome<undefined>> {
  const software = await surveySoftware(argv, (words, deadlineMs = 30_000) => host.run(words, {deadlineMs, signal}));
  if (!software.ok)
    return bad('command-failed', `sh cannot be started in the image ${needs.image}: ${software.problem.message}`);
  const mistake = imageMistake(software.value, needs) ?? parameterRefusal(software.value);
  return mistake === undefined ? good(undefined) : bad('configuration', mistake.message, {remedy: mistake.remedy});
}
