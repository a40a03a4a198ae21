import type {ActionKind} from '../../actions/action.ts';
import {actionKinds} from '../../actions/registry.ts';
import {actionHelp, type Example} from '../help/action-help.ts';
import {type ExitMeaning, exitMeanings} from './exit-status.ts';
import {demoOptions, type OptionName, optionsOfActions} from './options.ts';

/** One command as help, completion and docs/commands.md list it. */
export type CommandEntry = {
  /** The words after `pgaf`. Capitals are placeholders; brackets enclose optional parts. */
  usage: string;
  help: string;
  /** Its options beside those that every command takes. */
  options: readonly OptionName[];
  /** Options that usages of actions name, without their dashes, and what they mean here. */
  optionsOfActions?: Readonly<Record<string, string>>;
  /** One to three. */
  examples: readonly Example[];
  exits: readonly ExitMeaning[];
  /** Set for commands that run an action. */
  action?: ActionKind;
};

const ownCommands: readonly CommandEntry[] = [
  {
    usage: '',
    help: 'open the console (needs a terminal)',
    options: [],
    examples: [['pgaf'], ['pgaf --cluster orders', 'that cluster, where the configuration has several']],
    exits: exitMeanings.console,
  },
  {
    usage: 'help [COMMAND...]',
    help: 'show the options, examples and exit statuses of a command',
    options: [],
    examples: [['pgaf help switchover'], ['pgaf switchover --help', 'the same']],
    exits: exitMeanings.printed,
  },
  {
    usage: 'demo [--scenario NAME|FILE]',
    help: 'open the console on a simulated cluster: needs no Docker and no PostgreSQL',
    options: demoOptions,
    examples: [['pgaf demo'], ['pgaf demo --scenario power-cut', 'the host of the primary loses its power']],
    exits: exitMeanings.demo,
  },
  {
    usage: 'drill NAME|FILE',
    help: 'rehearse an incident on a simulated cluster: find the cause, repair it, see your score',
    options: demoOptions.filter(name => name !== 'scenario'),
    examples: [['pgaf drill power-cut'], ['pgaf drill ./friday.yaml', 'a scenario of your own']],
    exits: exitMeanings.demo,
  },
  {
    usage: 'scenarios',
    help: 'list the scenarios for demo and drill',
    options: [],
    examples: [['pgaf scenarios']],
    exits: exitMeanings.printed,
  },
  {
    usage: 'status [--json] [--watch] [--changes] [--all] [--timeout SECONDS]',
    help: 'show whether the application can write, and what is wrong',
    options: ['json', 'watch', 'changes', 'all', 'timeout'],
    examples: [
      ['pgaf status --json | jq .verdict', 'for a script'],
      ['pgaf status --all', 'every cluster of the configuration'],
      ['pgaf status --changes', 'a line whenever something changes'],
    ],
    exits: exitMeanings.status,
  },
  {
    usage: 'triage [--json] [--since TIME] [--timeout SECONDS]',
    help: 'show an incident on one page: whether the application can write, what to do, what has happened',
    options: ['json', 'timeout'],
    optionsOfActions: {
      since: 'show what has happened since this time, such as 15m or "2026-12-20 03:00" (UTC); default: 1h',
    },
    examples: [['pgaf triage'], ['pgaf triage --since 3h', 'what has happened in the last three hours']],
    exits: exitMeanings.status,
  },
  {
    usage: 'report [-o FILE] [--at TIME] [--since TIME] [--full] [--no-redact] [--timeout SECONDS]',
    help: 'write a post-mortem of one incident: time without writes, who did what, what happened, logs',
    options: ['output', 'full', 'redact', 'timeout'],
    optionsOfActions: {
      at: 'report the incident at this time, such as 3h or "2026-12-20 03:00" (UTC); default: the newest',
      since: 'look for incidents since this time; default: 24h',
    },
    examples: [
      ['pgaf report -o incident.md', 'the newest incident'],
      ['pgaf report --full', 'an archive with every fact, for somebody who cannot reach the cluster'],
    ],
    exits: exitMeanings.report,
  },
  {
    usage: 'replay [FILE]',
    help: 'play back what the console saw in the last 24 hours',
    options: [],
    examples: [['pgaf replay'], ['pgaf replay ./2026-12-20T03-4711.jsonl.gz', 'a recording from another machine']],
    exits: exitMeanings.replay,
  },
  {
    usage: 'explain [CODE...]',
    help: 'explain a code such as R05: what it means, and what to do',
    options: [],
    examples: [['pgaf explain R05'], ['pgaf explain', 'list all codes']],
    exits: exitMeanings.printed,
  },
  {
    usage: 'events [-n N] [-f] [--json] [--timeout SECONDS]',
    help: "show the monitor's events, oldest first",
    options: ['count', 'follow', 'json', 'timeout'],
    examples: [['pgaf events -n 50'], ['pgaf events -f', 'continue with new events']],
    exits: exitMeanings.events,
  },
  {
    usage: 'connect [--database NAME] [--show-password] [--json]',
    help: 'show what an application needs to connect (URLs, password, variables), and where the data is',
    options: ['database', 'showPassword', 'json'],
    examples: [['pgaf connect'], ['pgaf connect --show-password']],
    exits: exitMeanings.connect,
  },
  {
    usage:
      'logs [NAME|FILE...] [-f] [--since TIME] [--tail N] [--grep RE] [--level LEVEL] [--json] [--secrets] ' +
      '[--encoding ENCODING]',
    help: 'show the logs of pg_autoctl and PostgreSQL on all hosts, or saved logs, merged by time',
    options: ['follow', 'tail', 'grep', 'level', 'json', 'secrets', 'encoding'],
    optionsOfActions: {since: 'begin at this time, such as 15m or "2026-12-20 10:00" (UTC)'},
    examples: [
      ['pgaf logs pg_node1 db-3 -f --level warning'],
      ['pgaf logs --since 15m --grep timeline'],
      ['pgaf logs ./pg_node1.log', 'a saved log: needs no configuration'],
    ],
    exits: exitMeanings.logs,
  },
  {
    usage: 'audit [-n N] [-f] [--json]',
    help: 'show what was done to the cluster from this machine, by whom, and how it ended',
    options: ['count', 'follow', 'json'],
    examples: [['pgaf audit -n 50']],
    exits: exitMeanings.audit,
  },
  {
    usage: 'backup list [DIR] [--json]',
    help: 'list the backups on this machine, newest first',
    options: ['json'],
    examples: [['pgaf backup list'], ['pgaf backup list /mnt/backups']],
    exits: exitMeanings.printedForCluster,
  },
  {
    usage: 'backup [DIR] [--rate RATE]',
    help: 'copy the data of a standby to this machine, and check the copy',
    options: ['rate'],
    examples: [
      ['pgaf backup'],
      ['pgaf backup /mnt/backups --rate 50M'],
      ['pgaf backup list', 'the backups that you have'],
    ],
    exits: exitMeanings.backup,
  },
  {
    usage:
      'bootstrap [--plan] [--rolling] [--rotate-passwords] [--ssl] [--replace NODE] [--rebuild-monitor] [--change-addresses] [--restore BACKUP] [--teardown CLUSTER]',
    help: 'create the cluster that the configuration describes, change it, or delete it',
    options: [
      'plan',
      'details',
      'resume',
      'rolling',
      'rotatePasswords',
      'ssl',
      'replace',
      'rebuildMonitor',
      'changeAddresses',
      'removeAccess',
      'restore',
      'keepPassword',
      'teardown',
      'yes',
      'force',
      'json',
    ],
    examples: [
      ['pgaf bootstrap --plan', 'see what it would do, and change nothing'],
      ['pgaf bootstrap'],
      ['pgaf bootstrap --replace pg_node2', 'after its machine lost its data'],
    ],
    exits: exitMeanings.bootstrap,
  },
];

/** Commands that are younger than configured actions. An action that had such a name before keeps it, in place of the command. */
export const youngerWords: readonly string[] = ['backup', 'connect', 'explain', 'install-on', 'replay'];

/** Programs in a container, connected to the standard input and outputs of pgaf. */
const sessionCommands: readonly CommandEntry[] = [
  {
    usage: 'shell NAME',
    help: 'open a shell in a container: NAME is a node, a host or `monitor`',
    options: ['timeout'],
    examples: [['pgaf shell pg_node1'], ['pgaf shell monitor']],
    exits: exitMeanings.session,
  },
  {
    usage: 'psql NAME [--write] [-- ARGV...]',
    help: 'open psql in a container, read-only unless --write',
    options: ['write', 'tty', 'interactive', 'timeout'],
    examples: [['pgaf psql pg_node1'], ["pgaf psql db-2 -- -c 'select pg_is_in_recovery()'"]],
    exits: exitMeanings.session,
  },
  {
    usage: 'autoctl NAME [-- ARGV...]',
    help: 'run pg_autoctl in a container; without ARGV: open a prompt that completes its commands',
    options: ['tty', 'interactive', 'timeout'],
    examples: [['pgaf autoctl monitor -- show state']],
    exits: exitMeanings.session,
  },
  {
    usage: 'exec NAME [-t] -- ARGV...',
    help: 'run a program in a container, also in a pipe; -t: give it a terminal',
    options: ['tty', 'interactive', 'timeout'],
    examples: [['pgaf exec pg_node1 -- pg_dump orders | gzip >orders.gz']],
    exits: exitMeanings.session,
  },
];

const configurationCommands: readonly CommandEntry[] = [
  {
    usage: 'config init',
    help: 'ask about your VMs, and write the configuration',
    options: [],
    examples: [['pgaf config init']],
    exits: exitMeanings.configInit,
  },
  {
    usage: 'config check',
    help: 'validate the configuration and try every connection',
    options: [],
    examples: [['pgaf config check'], ['pgaf config check --cluster orders', 'only this cluster']],
    exits: exitMeanings.configCheck,
  },
  {
    usage: 'config schema',
    help: 'print the JSON Schema of the configuration',
    options: [],
    examples: [['pgaf config schema >schema.json']],
    exits: exitMeanings.printed,
  },
  {
    usage: 'install-on HOST [--archive FILE]',
    help: 'install or update pgaf on a host over SSH; the host needs neither Node nor root',
    options: ['archive'],
    examples: [['pgaf install-on db-1']],
    exits: exitMeanings.installOn,
  },
  {
    usage: 'completion bash|zsh|fish',
    help: 'print the script that completes commands and names in your shell',
    options: [],
    examples: [
      ['source <(pgaf completion bash)', 'in ~/.bashrc; the same with zsh in ~/.zshrc'],
      ['pgaf completion fish | source', 'in ~/.config/fish/config.fish'],
    ],
    exits: exitMeanings.printed,
  },
];

/** Every command in the order in which they are listed. The actions come from their registry. */
export const commandList: readonly CommandEntry[] = [
  ...ownCommands,
  ...sessionCommands,
  ...actionKinds.map(kind => ({
    ...{usage: kind.usage, help: kind.help, options: optionsOfActions, action: kind},
    ...(actionHelp[kind.id] ?? {examples: []}),
    exits: exitMeanings.action,
  })),
  ...configurationCommands,
];

/** An action that the configuration of a cluster adds. */
export function commandOfTeam({name, help}: {name: string; help: string}): CommandEntry {
  const [options, exits] = [optionsOfActions, exitMeanings.action];
  return {usage: `${name} NAME`, help, options, examples: [[`pgaf ${name} pg_node1`]], exits};
}

/** The words of a usage before its first placeholder: `config check`. */
export function fixedWords(usage: string): readonly string[] {
  const words = usage.split(' ').filter(word => word !== '');
  const end = words.findIndex(word => !/^[a-z-]+$/.test(word));
  return end === -1 ? words : words.slice(0, end);
}

/** The largest number of words that a usage accepts. */
export function mostWords(usage: string): number {
  const words = usage.replaceAll(/\[(?![A-Z]+\])[^\]]*\]/g, '').split(/\s+/);
  return usage.includes('...') ? Number.POSITIVE_INFINITY : words.filter(word => word !== '').length;
}

/** The commands that words may mean. For an action: all that begin with the same word, because later words decide. */
export function commandsCalled(words: readonly string[]): readonly CommandEntry[] {
  const [first] = words;
  if (first === undefined) return commandList.filter(({usage}) => usage === '');
  const actions = commandList.filter(({usage, action}) => action !== undefined && fixedWords(usage)[0] === first);
  if (actions.length > 0) return actions;
  return commandList.filter(({usage}) => {
    const fixed = fixedWords(usage);
    return fixed.length > 0 && fixed.every((word, index) => words[index] === word);
  });
}
