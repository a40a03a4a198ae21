import {rmSync} from 'node:fs';
import {dirname, isAbsolute, join} from 'node:path';
import {personalConfiguration} from '../../config/find-configuration.ts';
import {replaceFileDurably, stateFolder, textOfFile} from '../../config/state-files.ts';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {enableLingering, scopeOptions} from '../../serve/start-unit.ts';
import {unitWord} from '../../serve/systemd-unit.ts';
import {pastedCommand} from '../../ssh/quote.ts';
import {lastingValue, type ServiceMachine, usualVariables} from '../serve/install-service.ts';
import {agentText, element, type ScheduledJob, serviceText, timerText} from './timer-files.ts';

/** What a scheduler needs: its files, and the commands that start it. Those of `first` may fail. */
type Installation = {
  files: readonly (readonly [file: string, text: string])[];
  first: readonly (readonly string[])[];
  commands: readonly (readonly string[])[];
  log: string;
  stop: readonly string[];
};

export function hasScheduler({hasSystemd, launchdDomain}: ServiceMachine): boolean {
  return hasSystemd || launchdDomain !== undefined;
}

/**
 * Lets the system's scheduler run `pgaf backup fetch --due` now, every hour, and after sleep. A daily timer would miss a day whenever the network is not
 * up at that moment. Resolves with the message for the user.
 */
export async function installFetchTimer(
  {name, file}: {name: string; file: string},
  machine: ServiceMachine,
): Promise<Outcome<string>> {
  const {run} = machine;
  const words = [...machine.program, 'backup', 'fetch', '--config', file, '--cluster', name];
  const argv = [...words, '--due'];
  if (!hasScheduler(machine))
    return bad('configuration', 'this machine runs neither systemd nor launchd, so nothing was installed', {
      remedy: `let its scheduler run this every hour: ${pastedCommand(argv)}`,
    });
  const variables = Object.fromEntries([
    ['HOME', machine.home],
    ...usualVariables.flatMap(each => {
      const value = machine.variables[each];
      return value === undefined ? [] : [[each, lastingValue(each, value)] as const];
    }),
  ]);
  const agents = await agentsOf(machine);
  const tried = await run([...words, '--dry-run'], {...variables, ...agents.ofSession, ...agents.own});
  if (!tried.isOk)
    return bad(
      'command-failed',
      `without a terminal, pgaf cannot reach the VMs: ${tried.output.trim().replace(/^pgaf: /, '')}`,
      {
        remedy: 'add your key to the ssh-agent (`ssh-add`), or use a key without a passphrase',
      },
    );
  const {launchdDomain, systemUnits} = machine;
  const {files, first, commands, log, stop} = installationOf(
    name,
    {argv, variables: {...variables, ...agents.own}},
    machine,
  );
  for (const [path, text] of files) {
    const why = replaceFileDurably(path, text, 0o644);
    if (why !== undefined) return bad('command-failed', `${path} cannot be written: ${why}`);
  }
  for (const command of first) await run(command);
  for (const command of commands) {
    const {isOk, output} = await run(command);
    if (!isOk) return bad('command-failed', `\`${pastedCommand(command)}\` has failed: ${output.trim()}`);
  }
  const isAlways =
    launchdDomain === undefined && (systemUnits !== undefined || (await enableLingering(machine.user, run)).ok);
  return good(
    [
      'This machine fetches the newest verified backup daily, and after sleep.',
      `${isAlways ? '' : 'It does so while you are logged in. '}Safety shows the age of the copy.`,
      `  its log:    ${log}`,
      `  remove it:  ${pastedCommand(stop)} && ${pastedCommand(['rm', ...files.map(([path]) => path)])}`,
    ].join('\n'),
  );
}

/** The function that removes the timer of a cluster. Undefined if this machine has none for this configuration file. */
export function fetchTimerRemoval(
  {name, file}: {name: string; file: string},
  machine: ServiceMachine,
): (() => Promise<Outcome<undefined>>) | undefined {
  const {files, stop} = installationOf(name, {argv: [], variables: {}}, machine);
  const paths = files.map(([path]) => path);
  const word = machine.launchdDomain === undefined ? ` ${unitWord(file)} ` : element('string', file);
  if (!paths.slice(0, 1).some(path => textOfFile(path).includes(word))) return undefined;
  return async () => {
    // This fails for a timer that is stopped already.
    await machine.run(stop);
    try {
      for (const path of paths) rmSync(path, {force: true});
      return good(undefined);
    } catch (error) {
      return bad('command-failed', `the timer cannot be removed: ${errorText(error)}`);
    }
  };
}

function installationOf(cluster: string, command: Omit<ScheduledJob, 'name'>, machine: ServiceMachine): Installation {
  const job = {...command, name: `pgaf-fetch-${cluster.replaceAll(/[^\w-]/g, '_')}`};
  return machine.launchdDomain === undefined ? ofSystemd(job, machine) : ofLaunchd(job, machine, machine.launchdDomain);
}

type Variables = Readonly<Record<string, string>>;

/** The ssh-agent that the scheduler gives to its jobs, or else the one of this shell, which the job then has to name. */
async function agentsOf(machine: ServiceMachine): Promise<{ofSession?: Variables; own?: Variables}> {
  const {launchdDomain, variables, run} = machine;
  const shell = variables.SSH_AUTH_SOCK;
  if (shell === undefined || !isAbsolute(shell)) return {};
  const asked =
    launchdDomain === undefined
      ? [...systemctlOf(machine), 'show-environment']
      : ['launchctl', 'getenv', 'SSH_AUTH_SOCK'];
  // The socket of a session's agent may have another path after the next login.
  const isOfSession = shell.includes('/com.apple.launchd.') || (await run(asked)).output.includes(shell);
  return {[isOfSession ? 'ofSession' : 'own']: {SSH_AUTH_SOCK: shell}};
}

function scopeOf({systemUnits}: ServiceMachine): readonly string[] {
  return scopeOptions(systemUnits === undefined ? 'user' : 'system');
}

function systemctlOf(machine: ServiceMachine): readonly string[] {
  return ['systemctl', ...scopeOf(machine)];
}

function ofSystemd(job: ScheduledJob, machine: ServiceMachine): Installation {
  const own = dirname(personalConfiguration({homeDirectory: machine.home, environment: machine.variables}));
  const folder = machine.systemUnits ?? join(dirname(own), 'systemd/user');
  const [service, timer] = [`${job.name}.service`, `${job.name}.timer`];
  const systemctl = systemctlOf(machine);
  return {
    files: [
      [join(folder, service), serviceText(job)],
      [join(folder, timer), timerText()],
    ],
    first: [],
    commands: [['daemon-reload'], ['enable', '--now', timer], ['start', '--no-block', service]].map(words => [
      ...systemctl,
      ...words,
    ]),
    log: pastedCommand(['journalctl', ...scopeOf(machine), '-u', job.name]),
    stop: [...systemctl, 'disable', '--now', timer],
  };
}

function ofLaunchd(job: ScheduledJob, {home, variables}: ServiceMachine, domain: string): Installation {
  const file = join(home, 'Library/LaunchAgents', `${job.name}.plist`);
  const log = join(stateFolder(variables), `${job.name}.log`);
  const stop = ['launchctl', 'bootout', `${domain}/${job.name}`];
  return {
    files: [
      [file, agentText(job, log)],
      [log, ''],
    ],
    first: [stop],
    commands: [['launchctl', 'bootstrap', domain, file]],
    log,
    stop,
  };
}
