import {spawn} from 'node:child_process';
import {existsSync} from 'node:fs';
import {homedir, userInfo} from 'node:os';
import {delimiter, dirname, join, resolve} from 'node:path';
import {fileURLToPath} from 'node:url';
import {isVariableName} from '../../cluster/secrets/pasted-key.ts';
import type {Configuration} from '../../config/configuration.ts';
import {personalConfiguration} from '../../config/find-configuration.ts';
import type {EnvironmentVariables} from '../../config/receivers.ts';
import {replaceFileDurably, stateFolder, textOfFile} from '../../config/state-files.ts';
import {bad, type Outcome} from '../../outcome/outcome.ts';
import {networkVariables} from '../../serve/alerts/delivery/proxy.ts';
import {claimant} from '../../serve/claim.ts';
import {enableLingering, type ProgramRunner, scopeOptions, startUnit} from '../../serve/start-unit.ts';
import {
  fitsUnit,
  lastingPath,
  ownMark,
  parseVariables,
  unitName,
  unitText,
  variablesText,
} from '../../serve/systemd-unit.ts';
import {pastedCommand} from '../../ssh/quote.ts';
import {safeLine} from '../../text/safe-line.ts';
import {fewNames} from '../../text/words.ts';
import type {CommandFlags, CommandLine} from '../command-line/arguments.ts';
import {configurationStatus, refusedStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {reportProblem} from '../io/report-problem.ts';
import {loadServed, messageProblems, variablesNamed} from './served-clusters.ts';

/** The machine on which the service is installed. */
export type ServiceMachine = {
  hasSystemd: boolean;
  /** On macOS, the domain of launchd for the user's jobs. */
  launchdDomain?: string;
  user: string;
  home: string;
  /** The folder for systemd's system units; undefined unless pgaf runs as root. */
  systemUnits: string | undefined;
  /** The command that starts pgaf, as an argv. */
  program: readonly string[];
  variables: EnvironmentVariables;
  run: ProgramRunner;
};

export function thisMachine(program: URL): ServiceMachine {
  const {uid, username: user} = userInfo();
  return {
    // sd_booted(3) detects systemd by the same folder.
    hasSystemd: existsSync('/run/systemd/system'),
    ...(process.platform === 'darwin' && {launchdDomain: `gui/${uid}`}),
    user,
    home: homedir(),
    systemUnits: uid === 0 ? '/etc/systemd/system' : undefined,
    program: [process.execPath, fileURLToPath(program)].map(lastingPath),
    variables: process.env,
    run: runProgram,
  };
}

const outsideAdvice =
  'Run it on a machine that is always on and is not part of the cluster: a VM that fails cannot report its own failure.';

/** The variables that decide where pgaf finds its programs and its files. */
export const usualVariables = ['PATH', 'XDG_CONFIG_HOME', 'XDG_STATE_HOME', 'XDG_DATA_HOME', 'XDG_CACHE_HOME'];

/** `pgaf serve --install`: checks that the service can work, then writes and starts its systemd unit. Root gets a system unit. */
export async function installService(
  flags: CommandFlags<'serve'>,
  given: CommandLine['given'],
  machine: ServiceMachine,
  io: CommandIo,
): Promise<number> {
  const loaded = await loadServed(flags);
  if (!loaded.ok) return reportProblem(loaded.problem, configurationStatus, io);
  const {file, clusters} = loaded.value;
  const say = (...lines: readonly string[]) => io.stdout(`${lines.map(safeLine).join('\n')}\n`);
  const options = given
    .filter(({key}) => !['install', 'force', 'config'].includes(key))
    .flatMap(({typed, value}) => (typeof value === 'boolean' ? [typed] : [typed, String(value)]));
  const argv = [...machine.program, 'serve', '--config', file, ...options];
  if (!machine.hasSystemd) {
    const isSet = (name: string) => machine.variables[name] !== undefined;
    const names = [
      ...variablesNamed(loaded.value).filter(name => isSet(name) || isVariableName(name)),
      ...networkVariables.filter(isSet),
    ];
    say(
      'This machine does not run systemd, so nothing was installed. Let its service manager keep this command running:',
      `  ${pastedCommand(argv)}`,
      ...(names.length === 0 ? [] : [`It needs these variables: ${names.join(', ')}`]),
      outsideAdvice,
    );
    return 1;
  }

  const folder = dirname(personalConfiguration({homeDirectory: machine.home, environment: machine.variables}));
  const scope = machine.systemUnits === undefined ? 'user' : 'system';
  const unitFile = join(machine.systemUnits ?? join(dirname(folder), 'systemd/user'), unitName);
  const variablesFile = join(folder, 'serve.env');
  const unfit = [dirname(file), variablesFile].find(path => !fitsUnit(path));
  if (unfit !== undefined) {
    const message = `systemd cannot use the path ${JSON.stringify(unfit)}, so nothing was installed`;
    const fix = 'use a directory whose name has no control character, and no blank or backslash at its end';
    return reportProblem(bad('configuration', message, {remedy: fix}).problem, refusedStatus, io);
  }
  const before = textOfFile(unitFile);
  if (before !== '' && !before.startsWith(ownMark)) {
    const foreign = bad('configuration', `${unitFile} was not written by pgaf`, {remedy: 'delete or rename it'});
    return reportProblem(foreign.problem, refusedStatus, io);
  }
  const named = [...usualVariables, ...networkVariables, ...variablesNamed(loaded.value)].flatMap(name => {
    const value = machine.variables[name];
    return value === undefined ? [] : [[name, lastingValue(name, value)] as const];
  });
  const variables = {...parseVariables(textOfFile(variablesFile)), HOME: machine.home, ...Object.fromEntries(named)};
  const canWork = await checkAsService(loaded.value, flags, {variables, variablesFile}, machine, io);
  if (!canWork && !flags.force) {
    const fix = 'correct this and type the command again, or add --force to install it as it is';
    return reportProblem(bad('configuration', 'nothing was installed', {remedy: fix}).problem, refusedStatus, io);
  }
  const lingering = scope === 'user' ? await enableLingering(machine.user, machine.run) : undefined;
  if (lingering?.ok === false) return reportProblem(lingering.problem, refusedStatus, io);

  const text = unitText({scope, argv, directory: dirname(file), variablesFile});
  const servingProcess = () => claimant(stateFolder(variables), clusters[0]?.name ?? '');
  const started =
    write(variablesFile, variablesText(variables)) ??
    write(unitFile, text, 0o644) ??
    (await startUnit(scope, {run: machine.run, servingProcess, sleep: io.sleep}));
  if (!started.ok) return reportProblem(started.problem, 1, io);
  const [systemctl, journalctl] = ['systemctl', 'journalctl'].map(name => [name, ...scopeOptions(scope)].join(' '));
  const [former, present] = [before, text].map(each => /^ExecStart=.*? (serve .*)$/m.exec(each)?.[1]);
  say(
    `pgaf serve watches ${fewNames(clusters.map(({name}) => name))} now, and starts again after a crash or a reboot.`,
    ...(former === undefined || former === present ? [] : [`It replaces the service that ran: pgaf ${former}`]),
    `  see it:     ${systemctl} status pgaf`,
    `  its log:    ${journalctl} -u pgaf -f`,
    `  reload it:  ${systemctl} reload pgaf`,
    `  remove it:  ${systemctl} disable --now pgaf && ${pastedCommand(['rm', unitFile, variablesFile])}`,
    outsideAdvice,
  );
  return 0;
}

/** The value of a variable for a service that runs in another folder, and after updates. */
export function lastingValue(name: string, value: string): string {
  if (name === 'PATH') return value.split(delimiter).map(lastingPath).join(delimiter);
  return ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE'].includes(name) && value !== '' ? resolve(value) : value;
}

/** Tries every connection and every receiver as the service will: with its variables, without an ssh-agent, and without anybody to answer a question. */
async function checkAsService(
  configuration: Configuration,
  {cluster}: CommandFlags,
  {variables, variablesFile}: {variables: Readonly<Record<string, string>>; variablesFile: string},
  {program, run}: ServiceMachine,
  io: CommandIo,
): Promise<boolean> {
  const {file, clusters} = configuration;
  const problems = await messageProblems(configuration, variables);
  for (const problem of problems) reportProblem(problem, 0, io);
  const passes = async (words: readonly string[], advice: string) => {
    const only = cluster === undefined ? [] : ['--cluster', cluster];
    const {isOk, output} = await run([...program, ...words, '--config', file, ...only], variables, dirname(file));
    if (!isOk) io.stderr(`${[...output.trimEnd().split('\n'), advice].map(safeLine).join('\n').trimEnd()}\n`);
    return isOk;
  };
  io.stdout('trying every connection as the service will: without a terminal and without your ssh-agent\n');
  const keyAdvice = 'A service needs an SSH key without a passphrase (`identityFile`), and each host in known_hosts.';
  if (!(await passes(['config', 'check'], problems.length > 0 ? '' : keyAdvice)) || problems.length > 0) return false;
  if (clusters.every(({notify = []}) => notify.length === 0)) return true;
  io.stdout('sending a test alert to each receiver, with the variables of the service\n');
  const variablesAdvice = `Of this shell, the service gets the variables for proxies and certificates, and those that the configuration names. It also gets those in ${variablesFile}.`;
  return passes(['serve', '--test'], variablesAdvice);
}

function write(file: string, text: string, mode?: number): Outcome<never> | undefined {
  const why = replaceFileDurably(file, text, mode);
  return why === undefined ? undefined : bad('command-failed', `${file} cannot be written: ${why}`);
}

const programMs = 600_000;

export function runProgram(
  [program = '', ...words]: readonly string[],
  variables?: Readonly<Record<string, string>>,
  directory?: string,
): ReturnType<ProgramRunner> {
  // Start the program in its own session (`detached`), so that it has no terminal on which it could prompt.
  const child = spawn(program, words, {
    env: variables,
    cwd: directory,
    detached: true,
    stdio: 'pipe',
    timeout: programMs,
  });
  child.stdin.destroy();
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', chunk => {
      output += chunk;
    });
  }
  return new Promise(resolve => {
    child.on('error', error => resolve({isOk: false, output: error.message}));
    child.on('close', code => resolve({isOk: code === 0, output}));
  });
}
