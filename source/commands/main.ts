import type {ClusterConfiguration} from '../config/configuration.ts';
import type {Outcome} from '../outcome/outcome.ts';
import {safeLine} from '../text/safe-line.ts';
import type {ChangeEnvironment} from './bootstrap/propose-change.ts';
import type {VerbFlags} from './bootstrap/verb-request.ts';
import {type CommandFlags, type CommandLine, flagsOf, unknownCommand} from './command-line/arguments.ts';
import {mistakenBackupWord} from './command-line/backup-words.ts';
import type {ChangeVerb} from './command-line/change-verbs.ts';
import {commandOfTeam, commandsCalled, fixedWords, overridableWords} from './command-line/command-list.ts';
import {type CommandName, commands} from './command-line/command-table.ts';
import {configurationStatus, problemStatus, usageStatus} from './command-line/exit-status.ts';
import {simulatedNodes, wrongUsage} from './command-line/options.ts';
import {keepCompiledCode} from './io/keep-compiled-code.ts';
import {processIo, verbatimIo} from './io/process-io.ts';
import {print, reportProblem} from './io/report-problem.ts';
import type {ContainerNameUse} from './target/resolve-container-names.ts';

declare const PGAF_VERSION: string;

/** The file that runs as `pgaf`. */
const program = new URL('cli.js', import.meta.url);

/** Runs the command that a command line asks for; resolves with the exit status. */
export async function runCommand(line: CommandLine): Promise<number> {
  const {words, flags} = line;
  if (flags.help) return help(flags, words[0] === 'help' && words.length > 1 ? words.slice(1) : words);
  if (flags.version) return print(PGAF_VERSION);
  const [entry] = commandsCalled(words);
  const name = entry && fixedWords(entry.usage).join(' ');
  const isTunnel = name === 'connect' && line.given.some(({key}) => key === 'tunnel');
  const ended =
    flags.config === undefined
      ? undefined
      : (await import('./demo/demo-access.ts')).enterDemo(
          flags.config,
          process.env,
          isTunnel ? `${name} --tunnel` : name,
        );
  if (ended !== undefined) return reportProblem(ended, configurationStatus);
  const isOfTeam = overridableWords.includes(words[0] ?? '') && (await configuredAction(flags, words)) !== undefined;
  return isCommandName(name) && !isOfTeam
    ? run(name, line)
    : (await import('./act/action-command.ts')).actionCommand(line, isOfTeam);
}

function isCommandName(name: string | undefined): name is CommandName {
  return name !== undefined && Object.hasOwn(commands, name);
}

async function run<Name extends CommandName>(name: Name, line: CommandLine): Promise<number> {
  const mistaken = name === 'backup' ? mistakenBackupWord(line.words[1]) : undefined;
  if (mistaken !== undefined) return reportProblem(mistaken, usageStatus);
  const flags = flagsOf<(typeof commands)[Name]['options']>(line, commands[name]);
  if (!flags.ok) return reportProblem(flags.problem, usageStatus);
  return runners[name](flags.value, line.words.slice(fixedWords(name).length), line);
}

/** Runs one command. `operands` are the words after the name of the command. */
type Runner<Name extends CommandName> = (
  flags: CommandFlags<Name>,
  operands: readonly string[],
  line: CommandLine,
) => Promise<number>;

/** The function that runs each command. The code of a command is loaded only when it runs. */
const runners: {[Name in CommandName]: Runner<Name>} = {
  '': flags => onTerminal(() => openConsole(flags)),
  help,
  async demo(flags, _, {given}) {
    const hasNoOptions = given.length === 0;
    if (hasTerminal())
      return simulate(flags, async nodes =>
        (await import('./demo/demo.ts')).demo({...flags, nodes, hasNoOptions}, program),
      );
    const nodes = simulatedNodes(flags);
    if (!nodes.ok) return reportProblem(nodes.problem, usageStatus);
    const text = await (await import('./demo/printed-demo.ts')).printedDemo({...flags, nodes: nodes.value}, Date.now());
    return text.ok ? print(text.value) : statusOf(text);
  },
  drill: async (flags, [name]) =>
    name === undefined
      ? refuse('pgaf drill needs the name of one scenario', 'pgaf scenarios lists them')
      : simulate(flags, async nodes => (await import('./demo/drill.ts')).drill(name, {...flags, nodes}, program)),
  scenarios: async () => print((await import('./demo/find-scenario.ts')).scenarioList().join('\n')),
  status: flags =>
    flags.all
      ? statusOfAll(flags)
      : withCluster(flags, 'watch', async cluster => {
          keepCompiledCode('status');
          return (await import('./status/status.ts')).status(cluster, flags, processIo());
        }),
  triage: flags =>
    withIncident({...flags, at: undefined}, '1h', async (cluster, period) =>
      (await import('./triage/triage.ts')).triage(cluster, {...flags, ...period}, processIo()),
    ),
  repair: (flags, [code]) =>
    withCluster(flags, 'act', async cluster =>
      (await import('./act/repair.ts')).repair(
        cluster,
        code,
        await withEnvironment(flags),
        processIo(),
        await auditOf(cluster),
      ),
    ),
  report: flags =>
    withIncident(flags, '24h', async (cluster, period) => {
      const {status, problem} = await (await import('./triage/report.ts')).report(
        cluster,
        {...flags, ...period},
        processIo(),
      );
      return reportProblem(problem, status);
    }),
  replay: (flags, [file]) =>
    onTerminal(async () => {
      const {recordingsOf, replayCommand} = await import('./console/replay.ts');
      if (file !== undefined) return statusOf(await replayCommand(file, flags));
      return withCluster(flags, 'act', async cluster =>
        statusOf(await replayCommand(await recordingsOf(cluster), flags)),
      );
    }),
  async serve(flags, _, {given}) {
    if (flags.install && flags.test) return refuse('--install cannot be combined with --test', 'use --test first');
    if (flags.install) {
      const {installService, thisMachine} = await import('./serve/install-service.ts');
      return installService(flags, given, thisMachine(program), processIo());
    }
    if (flags.test) return (await import('./serve/test-messages.ts')).testMessages(flags, processIo());
    const {PGAF_WATCHER: host} = process.env;
    if (host !== undefined) return (await import('./serve/watcher.ts')).serveAsWatcher(flags, host);
    return (await import('./serve/serve.ts')).serve(flags);
  },
  async explain(_, codes) {
    const text = (await import('./explain.ts')).explain(codes, process.stdout.columns);
    return text.ok ? print(text.value) : reportProblem(text.problem, usageStatus);
  },
  events: flags =>
    withCluster(flags, 'watch', async cluster => (await import('./events.ts')).events(cluster, flags, processIo())),
  sessions: ({json, timeout, ...flags}, [node]) =>
    withCluster(flags, 'watch', async cluster =>
      (await import('./sessions.ts')).sessions(
        cluster,
        {node, json, timeout, columns: process.stdout.columns},
        processIo(),
      ),
    ),
  connect: (flags, [framework]) =>
    withCluster(flags, 'act', async cluster =>
      (await import('./connect.ts')).connectCommand(cluster, {...flags, framework}, processIo()),
    ),
  async logs(flags, names) {
    const {logs, noticeEnding} = await import('./logs/logs.ts');
    const {canView, viewLogs} = await import('./logs/view-logs.ts');
    const viewed = process.stdout.isTTY && !flags.json && canView(names) ? await viewLogs(names, flags) : undefined;
    const {status, problem} = viewed ?? (await logs(names, flags, verbatimIo(), noticeEnding()));
    return reportProblem(problem, status);
  },
  audit: flags =>
    withCluster(flags, 'act', async cluster =>
      (await import('./audit/audit.ts')).auditCommand(cluster, flags, processIo()),
    ),
  'backup list': ({json, ...flags}, [directory]) =>
    withCluster(flags, 'act', async cluster =>
      (await import('./backup/backup.ts')).listCommand(cluster, {directory, json}, processIo()),
    ),
  'backup fetch': ({due, dryRun, ...flags}) =>
    withCluster(flags, 'act', async cluster => {
      const machine = (await import('./serve/install-service.ts')).thisMachine(program);
      return (await import('./backup/fetch.ts')).fetchCommand(cluster, {due, dryRun}, machine, processIo());
    }),
  'backup try': ({rate, json, ...flags}, [word]) =>
    withCluster(flags, 'act', async cluster =>
      (await import('./backup/backup.ts')).testRestoreCommand(cluster, {word, rate, json}, processIo()),
    ),
  backup: ({rate, ...flags}, [directory]) =>
    withCluster(flags, 'act', async cluster =>
      (await import('./backup/backup.ts')).backup(cluster, {directory, rate}, processIo()),
    ),
  'archive list': ({json, ...flags}) =>
    withCluster(flags, 'act', async cluster =>
      (await import('./backup/archive.ts')).archiveList(cluster, json, processIo()),
    ),
  'archive backup': flags =>
    withCluster(flags, 'act', async cluster =>
      (await import('./backup/archive.ts')).archiveBackup(cluster, processIo()),
    ),
  'archive try': ({json, ...flags}) =>
    withCluster(flags, 'act', async cluster =>
      (await import('./backup/archive.ts')).testArchiveCommand(cluster, json, processIo()),
    ),
  undo: (flags, [transaction]) =>
    withCluster(flags, 'act', async cluster =>
      (await import('./undo/undo.ts')).undoCommand(cluster, transaction, flags, processIo(), await auditOf(cluster)),
    ),
  import(flags, [source]) {
    // The URL may have a password, which `ps` would show.
    process.title = 'pgaf import';
    return withCluster(flags, 'act', async cluster =>
      (await import('./import/import.ts')).importCommand(cluster, source, flags, processIo(), await auditOf(cluster)),
    );
  },
  bootstrap: change('bootstrap'),
  apply: change('apply'),
  update: change('update'),
  upgrade: flags =>
    withCluster(flags, 'act', async cluster =>
      (await import('./upgrade/upgrade.ts')).upgrade(cluster, flags, processIo(), await auditOf(cluster)),
    ),
  restore: change('restore'),
  'change-passwords': change('change-passwords'),
  'change-application-password': change('change-application-password'),
  'enable-tls': change('enable-tls'),
  'add-node': change('add-node'),
  'replace-node': change('replace-node'),
  'move-monitor': change('move-monitor'),
  'rebuild-monitor': change('rebuild-monitor'),
  recover: change('recover'),
  teardown: change('teardown'),
  shell: session,
  psql: session,
  autoctl: session,
  exec: session,
  'config init': flags => configure('config init', flags),
  'config check': flags => configure('config check', flags),
  'config schema': flags => configure('config schema', flags),
  async 'install-on'({cluster, archive, serve, config}, [host]) {
    if (host === undefined)
      return refuse('pgaf install-on needs the name of one host', 'for example: pgaf install-on db-1');
    const {locationsOfProcess} = await import('../config/load-configuration.ts');
    return (await import('./install-on.ts')).installOn(
      {host, cluster, archive, serve, load: locationsOfProcess(config), program},
      processIo(),
    );
  },
  async completion(_, [shell = '']) {
    const script = (await import('./completion/completion.ts')).completionScript(shell);
    const message = shell === '' ? 'pgaf completion needs the name of a shell' : `there is no completion for ${shell}`;
    return script === undefined ? refuse(message, 'usage: pgaf completion bash|zsh|fish') : print(script);
  },
};

/** `pgaf help COMMAND` and `pgaf COMMAND --help`: prints the help of a command. Without a command, it names the usual ones. */
async function help(flags: CommandFlags, words: readonly string[]): Promise<number> {
  const [first] = words;
  if (first === undefined) return print((await import('./help/short-help.ts')).shortHelp());
  if (words.join(' ') === 'all') return print((await import('./help/help.ts')).helpText(process.stdout.columns));
  const {commandHelp, commandsMeant} = await import('./help/command-help.ts');
  const own = commandsMeant(words);
  const ofTeam =
    own.length === 0 || overridableWords.includes(first) ? await configuredAction(flags, words) : undefined;
  if (ofTeam !== undefined) return print(commandHelp([commandOfTeam({...ofTeam, help: safeLine(ofTeam.help)})]));
  return own.length === 0 ? reportProblem(unknownCommand(words), usageStatus) : print(commandHelp(own));
}

async function configuredAction(flags: CommandFlags, [word]: readonly string[]) {
  const cluster = await (await import('../config/load-cluster.ts')).loadConfiguredCluster(flags);
  return cluster.ok ? cluster.value.actions.find(({name}) => name === word) : undefined;
}

/** Opens the console. If there is no configuration yet, offers to create one. */
async function openConsole(flags: CommandFlags): Promise<number> {
  const opened = await (await import('./console/open-console.ts')).consoleOfFile(flags);
  if (opened.ok) return opened.value;
  const {offerConfiguration} = await import('./config/first-configuration.ts');
  const {locationsOfProcess} = await import('../config/load-configuration.ts');
  const {openControllingTerminal} = await import('../terminal/line-dialog.ts');
  const offered = await offerConfiguration(locationsOfProcess(flags.config), openControllingTerminal, () =>
    configure('config init', flags),
  );
  if (offered === 'written') return openConsole(flags);
  return offered === 'none' ? reportProblem(opened.problem, configurationStatus) : offered;
}

async function simulate(
  flags: CommandFlags<'drill'>,
  open: (nodes: number) => Promise<Outcome<number>>,
): Promise<number> {
  const nodes = simulatedNodes(flags);
  return nodes.ok
    ? onTerminal(async () => statusOf(await open(nodes.value)))
    : reportProblem(nodes.problem, usageStatus);
}

async function statusOfAll(flags: CommandFlags<'status'>): Promise<number> {
  if (flags.watch || flags.changes) {
    const message = `--all cannot be combined with --${flags.watch ? 'watch' : 'changes'}`;
    return refuse(message, 'the console shows all clusters and keeps watching them: pgaf');
  }
  if (flags.cluster !== undefined) return refuse('--all cannot be combined with --cluster', 'leave out one of the two');
  const opened = await (await import('./console/open-console.ts')).openClusters(flags);
  if (!opened.ok) return reportProblem(opened.problem, configurationStatus);
  return (await import('./status/status-all.ts')).statusOfAll(opened.value.clusters, flags, processIo());
}

async function withIncident(
  flags: CommandFlags & Pick<CommandFlags<'report'>, 'since' | 'at'>,
  usual: string,
  use: (cluster: ClusterConfiguration, period: {at: number | undefined; seconds: number}) => Promise<number>,
): Promise<number> {
  const {timeOption} = await import('./command-line/time-option.ts');
  const now = Date.now();
  const since = timeOption('--since', flags.since ?? usual, now);
  if (!since.ok) return reportProblem(since.problem, usageStatus);
  const at = flags.at === undefined ? undefined : timeOption('--at', flags.at, now);
  if (at?.ok === false) return reportProblem(at.problem, usageStatus);
  // Read one hour further back than the given time, because an incident may have begun long before it.
  const from = Math.min(since.value, at === undefined ? now : Math.min(now, at.value) - 3_600_000);
  const period = {at: at?.value, seconds: Math.max(1, Math.ceil((now - from) / 1000))};
  return withCluster(flags, 'watch', cluster => use(cluster, period));
}

/** The command of a verb that changes the cluster through a bootstrap. */
function change(
  verb: ChangeVerb,
): (flags: CommandFlags<'teardown'> & VerbFlags, operands: readonly string[]) => Promise<number> {
  return async (flags, operands) => {
    const request = (await import('./bootstrap/verb-request.ts')).requestOfVerb(verb, operands, flags);
    if (!request.ok) return reportProblem(request.problem, usageStatus);
    const {changeCommand} = await import('./bootstrap/change-command.ts');
    return withCluster(flags, 'act', async cluster =>
      changeCommand(cluster, request.value, await withEnvironment(flags), processIo(), await auditOf(cluster)),
    );
  };
}

async function withEnvironment<Flags extends CommandFlags>(flags: Flags): Promise<Flags & ChangeEnvironment> {
  const {isDemoFile, demoProgram} = await import('./demo/demo-access.ts');
  return {...flags, file: flags.config, ...(isDemoFile(flags.config ?? '') && demoProgram)};
}

function session(
  flags: CommandFlags<'shell'> & Partial<CommandFlags<'psql'>>,
  _: unknown,
  {words, passedOn}: CommandLine,
): Promise<number> {
  const {write = false, tty: terminal = false, timeout} = flags;
  return withCluster(flags, 'act', async cluster => {
    const {runExec} = await import('./exec.ts');
    const given = {words, argv: passedOn, write, terminal, timeoutMs: timeout * 1000};
    const {recordExec, share} = await auditOf(cluster);
    const {status, problem} = await runExec(cluster, given, recordExec, share);
    return reportProblem(problem, status);
  });
}

async function configure(command: string, flags: CommandFlags): Promise<number> {
  return (await import('./config/config.ts')).configCommand(command, flags);
}

async function auditOf(cluster: ClusterConfiguration) {
  return (await import('./audit/audit-writer.ts')).auditWriter(cluster, process.env);
}

async function withCluster(
  flags: CommandFlags,
  use: ContainerNameUse,
  work: (cluster: ClusterConfiguration) => Promise<number>,
): Promise<number> {
  const cluster = await (await import('./target/load-cluster.ts')).loadCluster(flags, use);
  return cluster.ok ? work(cluster.value) : reportProblem(cluster.problem, configurationStatus);
}

function hasTerminal(): boolean {
  return process.stdin.isTTY && process.stdout.isTTY;
}

async function onTerminal(work: () => Promise<number>): Promise<number> {
  if (hasTerminal()) return work();
  const fix = 'over SSH, type: ssh -t HOST pgaf; in a script, use pgaf status';
  return refuse('the console needs a terminal, and standard input or output is not one', fix);
}

function statusOf(outcome: Outcome<number>): number {
  return outcome.ok ? outcome.value : reportProblem(outcome.problem, problemStatus(outcome.problem));
}

function refuse(message: string, fix: string): number {
  return reportProblem(wrongUsage(message, fix).problem, usageStatus);
}
