import {actionKinds} from '../actions/registry.ts';
import type {Problem} from '../cluster/problem.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {safeLine} from '../text/safe-line.ts';
import {type Arguments, parseArguments, surplusOf, unknownCommand} from './command-line/arguments.ts';
import {commandOfTeam, commandsCalled, fixedWords, youngerWords} from './command-line/command-list.ts';
import {configurationStatus, problemStatus, usageStatus} from './command-line/exit-status.ts';
import type {FirstConfiguration} from './config/first-configuration.ts';
import {problemLines} from './io/problem-lines.ts';
import {processIo} from './io/process-io.ts';
import type {NamesFor} from './target/present-containers.ts';

declare const PGAF_VERSION: string;

/** Runs the command that argv asks for; resolves with the exit status. `program` is the file that runs, for those who start it again in a thread. */
export async function main(argv: readonly string[], program: URL): Promise<number> {
  // Asked by the scripts of `pgaf completion`: words of another command line, which are not this one's.
  if (argv[0] === 'complete' && argv[1] === '--') {
    const {completionLines} = await import('./completion/completion.ts');
    return print((await completionLines(argv.slice(2))).join('\n'));
  }
  const parsed = parseArguments(argv, PGAF_VERSION);
  if (!parsed.ok) return complain(parsed.problem, usageStatus);
  const {words, flags} = parsed.value;
  const isHelp = words[0] === 'help';
  if (flags.help) return help(isHelp && words.length > 1 ? words.slice(1) : words, flags);
  if (flags.version) return print(PGAF_VERSION);
  if (isHelp) return help(words.slice(1), flags);
  if (flags.config !== undefined) {
    const {enterDemo} = await import('./demo/demo-access.ts');
    const ended = enterDemo(flags.config, process.env);
    if (ended !== undefined) return complain(ended, configurationStatus);
  }
  const entries = commandsCalled(words);
  if (entries.length === 0 || entries.some(({action}) => action !== undefined)) return act(parsed.value);
  if (await isConfiguredAction(words[0] ?? '', flags)) return act(parsed.value);
  const surplus = surplusOf(words);
  if (surplus !== undefined) return complain(surplus, usageStatus);
  const command = words.join(' ');
  if (['shell', 'psql', 'autoctl', 'exec'].includes(words[0] ?? '')) return openSession(parsed.value);
  if (words[0] === 'logs') return printLogs(parsed.value);
  if (words[0] === 'install-on') return install(words.slice(1), flags, program);
  if (words[0] === 'backup') return withCluster(flags, cluster => openBackup(cluster, words.slice(1), flags));
  if (words[0] === 'drill') return openDrill(words.slice(1), flags, program);
  if (words[0] === 'explain') return explain(words.slice(1));
  if (words[0] === 'replay') return replay(words[1], flags);
  switch (command) {
    case '':
      return openConsole(flags);
    case 'demo':
      return openDemo(flags, program);
    case 'scenarios': {
      const {scenarioList} = await import('./demo/find-scenario.ts');
      return print(scenarioList().join('\n'));
    }
    case 'status':
    case 'events':
      return lookAtCluster(command, flags);
    case 'triage':
    case 'report':
      return tell(command, parsed.value);
    case 'connect':
      return withCluster(flags, async cluster => {
        const {connect} = await import('./connect.ts');
        return connect(cluster, flags, processIo());
      });
    case 'audit':
      return withCluster(flags, async cluster => {
        const {audit} = await import('./audit/audit.ts');
        const {auditFileOf} = await import('./audit/audit-writer.ts');
        return audit(auditFileOf(cluster, process.env), flags, processIo());
      });
    case 'bootstrap':
      return withCluster(flags, async cluster => {
        const {bootstrap} = await import('./bootstrap/bootstrap.ts');
        const {auditWriter} = await import('./audit/audit-writer.ts');
        return bootstrap(cluster, flags, processIo(), auditWriter(cluster, process.env));
      });
    default:
      return words[0] === 'completion' ? completion(words[1] ?? '') : configuration(command, flags);
  }
}

type Flags = Arguments['flags'];

/** `pgaf help COMMAND` and `pgaf COMMAND --help`; without a command the list of all. */
async function help(words: readonly string[], flags: Flags): Promise<number> {
  const [first] = words;
  if (first === undefined) {
    const {helpText} = await import('./help/help.ts');
    return print(helpText(process.stdout.columns));
  }
  const {commandHelp, commandsMeant} = await import('./help/command-help.ts');
  const own = commandsMeant(words);
  const ofTeam = own.length === 0 || youngerWords.includes(first) ? await configuredAction(first, flags) : undefined;
  if (ofTeam !== undefined) return print(commandHelp([commandOfTeam({...ofTeam, help: safeLine(ofTeam.help)})]));
  return own.length === 0 ? complain(unknownCommand(words), usageStatus) : print(commandHelp(own));
}

async function explain(codes: readonly string[]): Promise<number> {
  const {explain: explained} = await import('./explain.ts');
  const text = explained(codes, process.stdout.columns);
  return text.ok ? print(text.value) : complain(text.problem, usageStatus);
}

async function openDemo(flags: Flags, program: URL): Promise<number> {
  if (!isTerminal()) return complain(noTerminal, usageStatus);
  const {demo} = await import('./demo/demo.ts');
  const outcome = await demo(flags, program);
  return outcome.ok ? outcome.value : complain(outcome.problem, problemStatus(outcome.problem));
}

async function openDrill(names: readonly string[], flags: Flags, program: URL): Promise<number> {
  const [name, ...others] = names;
  if (name === undefined || others.length > 0) {
    const remedy = 'pgaf scenarios lists them';
    return complain({kind: 'configuration', message: 'pgaf drill needs the name of one scenario', remedy}, usageStatus);
  }
  if (!isTerminal()) return complain(noTerminal, usageStatus);
  const {drill} = await import('./demo/drill.ts');
  const outcome = await drill(name, flags, program);
  return outcome.ok ? outcome.value : complain(outcome.problem, problemStatus(outcome.problem));
}

async function openBackup(cluster: ClusterConfiguration, words: readonly string[], flags: Flags): Promise<number> {
  const {backup, listCommand} = await import('./backup/backup.ts');
  const [first, directory] = words;
  if (first === 'list') return listCommand(cluster, {directory, json: flags.json}, processIo());
  return backup(cluster, {directory: first, rate: flags.rate}, processIo());
}

/** Without a file, what consoles on this machine saw of the cluster. */
async function replay(file: string | undefined, flags: Flags): Promise<number> {
  if (!isTerminal()) return complain(noTerminal, usageStatus);
  const {replayCommand} = await import('./console/replay.ts');
  const play = async (place: string) => {
    const outcome = await replayCommand(place, flags);
    return outcome.ok ? outcome.value : complain(outcome.problem, problemStatus(outcome.problem));
  };
  if (file !== undefined) return play(file);
  return withCluster(flags, async ({name}) => {
    const {stateFolder} = await import('../config/own-files.ts');
    const {recordingFolder} = await import('../triage/recording/recording-files.ts');
    return play(recordingFolder(stateFolder(process.env), name));
  });
}

async function install(hosts: readonly string[], flags: Flags, program: URL): Promise<number> {
  const [host] = hosts;
  if (host === undefined) {
    const remedy = 'for example: pgaf install-on db-1';
    return complain(
      {kind: 'configuration', message: 'pgaf install-on needs the name of one host', remedy},
      usageStatus,
    );
  }
  const {installOn} = await import('./install-on.ts');
  const {ownPlaces} = await import('../config/load-configuration.ts');
  const {cluster, archive} = flags;
  return installOn({host, cluster, archive, load: ownPlaces(flags.config), program}, processIo());
}

const noTerminal: Problem = {
  kind: 'configuration',
  message: 'the console needs a terminal, and standard input or output is not one',
  remedy: 'over SSH, type: ssh -t HOST pgaf; in a script, use pgaf status',
};

function isTerminal(): boolean {
  return process.stdin.isTTY && process.stdout.isTTY;
}

async function openConsole(flags: Flags): Promise<number> {
  if (!isTerminal()) return complain(noTerminal, usageStatus);
  const {consoleOfFile} = await import('./console/open-console.ts');
  const opened = await consoleOfFile(flags);
  if (opened.ok) return opened.value;
  const offered = await offerFirst(flags);
  if (offered === 'written') return openConsole(flags);
  return offered === 'none' ? complain(opened.problem, configurationStatus) : offered;
}

/** For a person who has no configuration yet. */
async function offerFirst(flags: Flags): Promise<FirstConfiguration> {
  const {offerConfiguration} = await import('./config/first-configuration.ts');
  const {ownPlaces} = await import('../config/load-configuration.ts');
  const {configCommand} = await import('./config/config.ts');
  const {openControllingTerminal} = await import('./io/dialog.ts');
  return offerConfiguration(ownPlaces(flags.config), openControllingTerminal, () =>
    configCommand('config init', flags),
  );
}

/** The words of an action of pgaf's own, or of the cluster's. */
async function act({words, flags, actionOptions}: Arguments): Promise<number> {
  const {actKindOf, act: run} = await import('./act/act.ts');
  const known = commandsCalled(words).some(({action}) => action !== undefined);
  const own = actKindOf(words, actionOptions, actionKinds);
  // What is wrong with the words is said before any configuration is asked for.
  if (known && !own.ok) return complain(own.problem, usageStatus);
  const {loadCluster} = await import('./target/load-cluster.ts');
  const cluster = await loadCluster(flags);
  if (!cluster.ok) {
    return known ? complain(cluster.problem, configurationStatus) : complain(unknownCommand(words), usageStatus);
  }
  const kinds = await kindsOf(cluster.value);
  if (!kinds.ok) return complain(kinds.problem, configurationStatus);
  if (!kinds.value.some(kind => fixedWords(kind.usage)[0] === words[0]))
    return complain(unknownCommand(words), usageStatus);
  const asked = own.ok ? own : actKindOf(words, actionOptions, kinds.value);
  if (!asked.ok) return complain(asked.problem, usageStatus);
  const {auditWriter} = await import('./audit/audit-writer.ts');
  return run(cluster.value, asked.value, flags, processIo(), auditWriter(cluster.value, process.env));
}

/** Whether the cluster has an action of this name that is older than the command. */
async function isConfiguredAction(word: string, flags: Flags): Promise<boolean> {
  return youngerWords.includes(word) && (await configuredAction(word, flags)) !== undefined;
}

async function configuredAction(word: string, flags: Flags) {
  const {loadCluster} = await import('../config/load-cluster.ts');
  const cluster = await loadCluster(flags);
  return cluster.ok ? cluster.value.actions.find(({name}) => name === word) : undefined;
}

async function kindsOf(cluster: ClusterConfiguration) {
  const {kindsOfCluster} = await import('./console/cluster-kinds.ts');
  return kindsOfCluster(cluster);
}

async function lookAtCluster(command: 'status' | 'events', flags: Flags): Promise<number> {
  if (command === 'status' && flags.all) return lookAtAll(flags);
  const look = async (cluster: ClusterConfiguration) => {
    const io = processIo();
    if (command === 'status') {
      const {status} = await import('./status/status.ts');
      return status(cluster, flags, io);
    }
    const {events} = await import('./events.ts');
    return events(cluster, flags, io);
  };
  return withCluster(flags, look, 'watch');
}

async function lookAtAll(flags: Flags): Promise<number> {
  const given = {watch: flags.watch, changes: flags.changes, cluster: flags.cluster !== undefined};
  const unfitting = Object.entries(given).find(([, isGiven]) => isGiven)?.[0];
  if (unfitting !== undefined) {
    const remedy =
      unfitting === 'cluster'
        ? 'leave out one of the two'
        : 'the console shows all clusters and keeps watching them: pgaf';
    return complain(
      {kind: 'configuration', message: `--all cannot be combined with --${unfitting}`, remedy},
      usageStatus,
    );
  }
  const {openClusters} = await import('./console/open-console.ts');
  const opened = await openClusters(flags);
  if (!opened.ok) return complain(opened.problem, configurationStatus);
  const {statusOfAll} = await import('./status/status-all.ts');
  return statusOfAll(opened.value.clusters, flags, processIo());
}

/** What is said of an incident, now or the day after. */
async function tell(command: 'triage' | 'report', {flags, actionOptions}: Arguments): Promise<number> {
  const {secondsBack} = await import('./triage/incident.ts');
  const back = secondsBack(actionOptions.get('since'), Date.now(), command === 'triage' ? '1h' : '24h');
  if (!back.ok) return complain(back.problem, usageStatus);
  const given = actionOptions.get('at');
  const ago = given === undefined ? undefined : secondsBack(given, Date.now(), '0s', '--at');
  if (ago?.ok === false) return complain(ago.problem, usageStatus);
  const at = ago === undefined ? undefined : Date.now() - ago.value * 1000;
  // An incident may have begun long before the moment that is named.
  const wanted = {...flags, at, seconds: Math.max(back.value, ago === undefined ? 0 : ago.value + 3600)};
  const say = async (cluster: ClusterConfiguration) => {
    if (command === 'triage') {
      const {triage} = await import('./triage/triage.ts');
      return triage(cluster, wanted, processIo());
    }
    const {report} = await import('./triage/report.ts');
    const {status, problem} = await report(cluster, wanted, processIo());
    return problem === undefined ? status : complain(problem, status);
  };
  return withCluster(flags, say, 'watch');
}

async function printLogs({words, flags, actionOptions}: Arguments): Promise<number> {
  const {logs, noticeEnding} = await import('./logs/logs.ts');
  const since = actionOptions.get('since');
  const wanted = {...flags, since: typeof since === 'string' ? since : undefined};
  const {canView, viewLogs} = await import('./logs/view-logs.ts');
  if (process.stdout.isTTY && !flags.json && canView(words.slice(1))) {
    const viewed = await viewLogs(words.slice(1), wanted);
    if (viewed !== undefined)
      return viewed.problem === undefined ? viewed.status : complain(viewed.problem, viewed.status);
  }
  const {status, problem} = await logs(words.slice(1), wanted, processIo(), noticeEnding());
  return problem === undefined ? status : complain(problem, status);
}

async function openSession({words, argv, flags}: Arguments): Promise<number> {
  return withCluster(flags, async cluster => {
    const {sessionCommand} = await import('./session.ts');
    const {auditWriter} = await import('./audit/audit-writer.ts');
    const given = {words, argv, write: flags.write, terminal: flags.tty, timeoutMs: flags.timeout * 1000};
    const {status, problem} = await sessionCommand(cluster, given, auditWriter(cluster, process.env).recordSession);
    return problem === undefined ? status : complain(problem, status);
  });
}

async function completion(shell: string): Promise<number> {
  const {completionScript} = await import('./completion/completion.ts');
  const script = completionScript(shell);
  if (script !== undefined) return print(script);
  const message = shell === '' ? 'pgaf completion needs the name of a shell' : `there is no completion for ${shell}`;
  return complain({kind: 'configuration', message, remedy: 'usage: pgaf completion bash|zsh|fish'}, usageStatus);
}

async function configuration(command: string, flags: Flags): Promise<number> {
  const {configCommand} = await import('./config/config.ts');
  return configCommand(command, flags);
}

async function withCluster(
  flags: Flags,
  run: (cluster: ClusterConfiguration) => Promise<number>,
  use?: NamesFor,
): Promise<number> {
  const {loadCluster} = await import('./target/load-cluster.ts');
  const cluster = await loadCluster(flags, use);
  return cluster.ok ? run(cluster.value) : complain(cluster.problem, configurationStatus);
}

function complain(problem: Problem, exitStatus: number): number {
  process.stderr.write(`${problemLines(problem).join('\n')}\n`);
  return exitStatus;
}

function print(text: string): number {
  process.stdout.write(`${text}\n`);
  return 0;
}
