import {checkSentence} from '../../actions/checks/check.ts';
import {resumes} from '../../bootstrap/apply/adapters.ts';
import {recordSteps} from '../../bootstrap/apply/bootstrap-record.ts';
import {
  type BootstrapWork,
  carryOut,
  type Inspection,
  inspectHosts,
  type WorkAdapters,
  whileLocked,
} from '../../bootstrap/apply/run.ts';
import {noChoices} from '../../bootstrap/files/choices.ts';
import {desiredCluster} from '../../bootstrap/files/desired-cluster.ts';
import {makeSecrets} from '../../bootstrap/files/secrets.ts';
import type {BootstrapPlan} from '../../bootstrap/plan/plan.ts';
import {laterSentences, planSentences} from '../../bootstrap/plan/plan-sentences.ts';
import {type BootstrapStep, titleOf} from '../../bootstrap/plan/step.ts';
import {argvOf} from '../../bootstrap/plan/step-argv.ts';
import {bad, good, type Outcome} from '../../cluster/problem.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import {type ClusterConfiguration, dockerByHost, type HostConfiguration} from '../../config/configuration.ts';
import {dockerOn} from '../../docker/container-command.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {safeLine} from '../../text/safe-line.ts';
import {bootstrapPage} from './bootstrap-page.ts';
import type {BootstrapFollower, BootstrapSurroundings, OpenedBootstrap} from './bootstrap-state.ts';
import {followSurvey} from './survey-progress.ts';

/** The dependencies of a bootstrap that come from the program, not from the console. */
export type BootstrapProgram = Pick<WorkAdapters, 'ownDocker' | 'random' | 'elapsed' | 'record' | 'lastBackup'> & {
  /** Reloads the cluster from its configuration file. */
  readAgain?: (() => Promise<Outcome<ClusterConfiguration>>) | undefined;
};

/** Inspects the hosts as `pgaf bootstrap` does. Returns the plan to show, and a function that runs the plan after confirmation. */
export async function openBootstrap(
  opened: ClusterConfiguration,
  surroundings: BootstrapSurroundings,
  signal: AbortSignal,
  program: BootstrapProgram,
): Promise<Outcome<OpenedBootstrap>> {
  const read = (await program.readAgain?.()) ?? good(opened);
  if (!read.ok) return read;
  const configuration = read.value;
  if (watchedBy(configuration) !== watchedBy(opened))
    return bad(
      'configuration',
      'the routers or the hosts in the configuration have changed since this console was opened',
      {
        remedy: 'quit with q and start pgaf again, or run `pgaf bootstrap`',
      },
    );
  if (configuration.readOnly && !opened.readOnly) return bad('configuration', 'the configuration says readOnly now');
  const desired = desiredCluster(configuration);
  if (!desired.ok) return desired;
  const {host, snapshot, subscribe, now} = surroundings;
  const adapters: WorkAdapters = {...program, host, snapshot, subscribe, now};
  const fresh = makeSecrets(program.random);
  const work: BootstrapWork = {cluster: desired.value, configuration, fresh, choices: noChoices, adapters};
  const inspected = await inspectWithProgress(work, {say: () => undefined, signal});
  if (!inspected.ok) return inspected;
  const found = inspected.value;
  if (found.misfit !== undefined) return {ok: false, problem: found.misfit};
  return good({page: bootstrapPage(found), run: follower => runConfirmed(work, found, surroundings, follower)});
}

/** A key made of the settings that the console's connections and watchers depend on. It reveals changes to the configuration. */
function watchedBy({formation, hosts}: ClusterConfiguration): string {
  const place = (of: HostConfiguration['node' | 'monitor']) => [of?.pattern ?? of?.container, of?.port];
  return JSON.stringify([
    formation,
    hosts.map(({name, ssh, docker, node, monitor, router}) => [
      name,
      ssh.address,
      ssh.port,
      ssh.user,
      docker,
      place(node),
      place(monitor),
      router,
    ]),
  ]);
}

function inspectWithProgress(work: BootstrapWork, follower: BootstrapFollower): Promise<Outcome<Inspection>> {
  const {adapters} = work;
  return followSurvey(host => inspectHosts({...work, adapters: {...adapters, host}}), adapters.host, follower);
}

const what = {options: [], forced: false};

/** Takes the formation's lock and runs only the confirmed steps, because another bootstrap may have run since the plan was made. */
async function runConfirmed(
  work: BootstrapWork,
  confirmed: Inspection,
  {lock, refresh}: Pick<BootstrapSurroundings, 'lock' | 'refresh'>,
  {say, signal}: BootstrapFollower,
): Promise<Outcome<string>> {
  const {adapters} = work;
  const refuse = (reason: string): Outcome<string> => {
    const {checks, plan} = confirmed;
    recordSteps({...what, checks, steps: plan.steps}, adapters.record, adapters.now).refuse(reason);
    return bad('cancelled', `${reason}; nothing was changed`, {remedy: 'press B to look again'});
  };
  const warn = (text: string) => say(`! ${text}`);
  const held = await lock(by => warn(`another console is acting on this formation too: ${by}`));
  return whileLocked(held, false, refuse, async () => {
    say('checking the hosts again');
    const inspected = await inspectWithProgress(work, {say, signal});
    if (!inspected.ok) return refuse(inspected.problem.message);
    const found = inspected.value;
    const failed = found.checks.find(({result}) => result === 'fail');
    if (failed !== undefined) return refuse(`${failed.host}: ${checkSentence(failed)}`);
    if (bootstrapPage(found).refusal !== undefined || stepsOf(found.plan) !== stepsOf(confirmed.plan))
      return refuse('the hosts have changed since the plan was shown');
    let step: BootstrapStep | undefined;
    const docker = dockerByHost(work.configuration);
    const isOfStep = (argv: readonly string[]) =>
      step !== undefined && JSON.stringify(argv) === JSON.stringify(argvOf(step, host => dockerOn(docker, host)));
    const host = (name: string) => {
      const connection = adapters.host(name);
      return connection && withOutput(connection, isOfStep, line => say(`  │ ${line}`));
    };
    const end = await carryOut({...work, adapters: {...adapters, host}}, found, what, {
      ...{signal, warn},
      say(line, progress) {
        say(line, progress?.what);
        // Wake the watchers that are waiting to retry, because the step may have created their container.
        refresh();
      },
      note(each, state) {
        // Hide the output of an image check: only pgaf needs it.
        step = state === 'running' && each.kind !== 'check-image' ? each : undefined;
      },
      async agrees(rest) {
        const unseen = unseenSteps(confirmed.plan, rest);
        if (unseen.length === 0) return true;
        say('the nodes are up; the plan did not show these changes:');
        for (const sentence of planSentences({steps: unseen})) say(`  ${sentence}`);
        return false;
      },
    });
    if (end.kind === 'done') {
      const left = laterSentences(end.left).map(sentence => `Still to do: ${sentence}`);
      return good(
        ['All nodes and their monitor are up. Press c to see how an application connects.', ...left].join('\n'),
      );
    }
    const {remedy, ...problem} = end.problem;
    const again = 'press B again, or run `pgaf bootstrap`, to continue';
    return {ok: false, problem: {...problem, remedy: remedy?.replace(resumes, again) ?? again}};
  });
}

function stepsOf({steps}: BootstrapPlan): string {
  return steps.map(titleOf).join('\n');
}

/** The remaining steps that the confirmed plan did not show. Steps that concern a container which that plan started do not count. */
export function unseenSteps(shown: BootstrapPlan, rest: BootstrapPlan): readonly BootstrapStep[] {
  const started = shown.steps.flatMap(step => (step.kind === 'container' ? [step.container] : []));
  const sentences = new Set(shown.steps.flatMap(step => planSentences({steps: [step]})));
  return rest.steps.filter(step => {
    // Match settings by their new value only: the old value could not be read before the monitor was running.
    if (
      step.kind === 'setting' &&
      shown.steps.some(each => each.kind === 'setting' && each.what === step.what && each.to === step.to)
    )
      return false;
    const isOfStarted = 'argv' in step && step.argv.some(word => started.includes(word));
    return !isOfStarted && !planSentences({steps: [step]}).every(sentence => sentences.has(sentence));
  });
}

/** Wraps a host, so that the output of the plan's commands is passed on, without passwords. */
export function withOutput(
  host: HostConnection,
  isOfStep: (argv: readonly string[]) => boolean,
  say: (line: string) => void,
): HostConnection {
  return {
    ...host,
    async run(argv, options) {
      const ran = await host.run(argv, options);
      // Skip the output of a failed command, because the error message already contains it.
      if (!ran.ok || ran.value.exitCode !== 0 || !isOfStep(argv)) return ran;
      const lines = `${ran.value.stdout}\n${ran.value.stderr}`.split('\n');
      for (const line of lines) if (line.trim() !== '') say(maskPasswords(safeLine(line)).trim());
      return ran;
    },
  };
}
