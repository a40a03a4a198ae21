import type {ActionKind} from '../../actions/action.ts';
import type {HelpExample} from '../help/action-help.ts';
import {changeVerbs} from './change-verbs.ts';
import {type ExitMeaning, exitMeanings} from './exit-status.ts';
import {
  actionOptions,
  count,
  follow,
  json,
  listen,
  logOptions,
  type OptionValues,
  sessionOptions,
  simulationOptions,
  text,
  timeout,
  toggle,
} from './options.ts';
import {upgradeCommand} from './upgrade-command.ts';

/** One command as help, completion and docs/commands.md list it. */
export type CommandEntry = {
  /** The words after `pgaf`. Capitals are placeholders; brackets enclose optional parts. */
  usage: string;
  help: string;
  /** The options of this command, in addition to those that every command accepts. */
  options: OptionValues;
  /** One to three example command lines. */
  examples: readonly HelpExample[];
  exits: readonly ExitMeaning[];
  /** The action that the command runs; absent for other commands. */
  action?: ActionKind;
};

/** All commands of pgaf except the actions, keyed by name. Parsing, help, the manual page and completion are generated from this table. */
export const commands = {
  '': {
    usage: '',
    help: 'open the console (needs a terminal)',
    options: {},
    examples: [['pgaf'], ['pgaf --cluster orders', 'open one of several configured clusters']],
    exits: exitMeanings.console,
  },
  help: {
    usage: 'help [COMMAND...]',
    help: 'show the options, examples and exit statuses of a command; `all` lists every command',
    options: {},
    examples: [['pgaf help switchover'], ['pgaf switchover --help', 'the same'], ['pgaf help all']],
    exits: exitMeanings.printed,
  },
  demo: {
    usage: 'demo [--scenario NAME|FILE]',
    help: 'open the console on a simulated cluster: needs no Docker and no PostgreSQL',
    options: {
      scenario: text('SCENARIO', 'scenario to play: a name that `pgaf scenarios` lists, or a file'),
      ...simulationOptions,
    },
    examples: [['pgaf demo'], ['pgaf demo --scenario power-cut', 'the host of the primary loses its power']],
    exits: exitMeanings.demo,
  },
  drill: {
    usage: 'drill NAME|FILE',
    help: 'rehearse an incident on a simulated cluster: find the cause, repair it, see your score',
    options: simulationOptions,
    examples: [['pgaf drill power-cut'], ['pgaf drill ./friday.yaml', 'a custom scenario']],
    exits: exitMeanings.demo,
  },
  scenarios: {
    usage: 'scenarios',
    help: 'list the scenarios for demo and drill',
    options: {},
    examples: [['pgaf scenarios']],
    exits: exitMeanings.printed,
  },
  status: {
    usage: 'status [--json] [--watch] [--changes] [--all] [--timeout SECONDS]',
    help: 'show whether the application can write, and what is wrong',
    options: {
      json,
      watch: {...toggle('print the status every second'), shortFlag: 'w'},
      changes: toggle('print the status now, and again whenever it changes'),
      all: toggle('print one line for each cluster of the configuration, the worst first'),
      timeout,
    },
    examples: [
      ['pgaf status --json | jq .verdict', 'for a script'],
      ['pgaf status --all', 'every cluster of the configuration'],
      ['pgaf status --changes', 'a line whenever something changes'],
    ],
    exits: exitMeanings.status,
  },
  triage: {
    usage: 'triage [--details] [--json] [--since TIME] [--timeout SECONDS]',
    help: 'show an incident on one screen: whether the application can write, the cause and the fix',
    options: {
      details: toggle('show every finding and fact, the nodes and the timeline, as a pipe gets them'),
      since: text('TIME', 'show what has happened since this time, such as 15m or "2026-12-20 03:00"; default: 1h'),
      json,
      timeout,
    },
    examples: [['pgaf triage'], ['pgaf triage --since 3h', 'what has happened in the last three hours']],
    exits: exitMeanings.status,
  },
  repair: {
    usage: 'repair [CODE]',
    help: 'run the fix for the worst finding, or for the finding with this code',
    options: actionOptions,
    examples: [['pgaf repair'], ['pgaf repair router-down --dry-run', 'see what it would do, and change nothing']],
    exits: exitMeanings.repair,
  },
  report: {
    usage: 'report [-o FILE] [--at TIME] [--since TIME] [--full] [--no-redact] [--timeout SECONDS]',
    help: 'write a post-mortem of one incident: time without writes, who did what, what happened, logs',
    options: {
      at: text('TIME', 'report the incident at this time, such as 3h or "2026-12-20 03:00"; default: the newest'),
      since: text('TIME', 'look for incidents since this time; default: 24h'),
      output: {...text('FILE', 'write to this new file, not to standard output'), shortFlag: 'o'},
      full: toggle('write a support bundle with the report, all logs, settings and files, without passwords'),
      redact: {...toggle('leave passwords and keys in the report'), default: true},
      timeout,
    },
    examples: [
      ['pgaf report -o incident.md', 'the newest incident'],
      ['pgaf report --full', 'a support bundle for somebody who cannot reach the cluster'],
    ],
    exits: exitMeanings.report,
  },
  replay: {
    usage: 'replay [FILE]',
    help: 'play back what the console saw in the last 24 hours',
    options: {},
    examples: [['pgaf replay'], ['pgaf replay ./2026-12-20T03-4711.jsonl.gz', 'a recording from another machine']],
    exits: exitMeanings.replay,
  },
  serve: {
    usage: 'serve [--listen ADDRESS] [--test] [--install]',
    help: 'monitor every cluster without a terminal, and send alerts about incidents',
    options: {
      listen,
      test: toggle('send a test alert to each receiver, and exit'),
      install: toggle('write and start a systemd unit: of the system for root, else of the user'),
      force: toggle('with --install: install it although a connection or a receiver does not work'),
    },
    examples: [
      ['pgaf serve'],
      ['pgaf serve --test', 'check that alerts arrive'],
      ['pgaf serve --install', 'keep it running'],
    ],
    exits: exitMeanings.serve,
  },
  explain: {
    usage: 'explain [CODE...|TEXT]',
    help: 'explain a code such as R05, or an error message: what it means, and what to do',
    options: {},
    examples: [
      ['pgaf explain R05'],
      ['pgaf explain "WAL segment has already been removed"'],
      ['pgaf explain', 'list all codes'],
    ],
    exits: exitMeanings.printed,
  },
  events: {
    usage: 'events [-n N] [-f] [--json] [--timeout SECONDS]',
    help: "show the monitor's events, oldest first",
    options: {count, follow, json, timeout},
    examples: [['pgaf events -n 50'], ['pgaf events -f', 'continue with new events']],
    exits: exitMeanings.events,
  },
  sessions: {
    usage: 'sessions [NODE] [--json] [--timeout SECONDS]',
    help: 'show who is connected, and who blocks whom',
    options: {json, timeout},
    examples: [['pgaf sessions'], ['pgaf sessions pg_node1 --json', 'with the idle sessions']],
    exits: exitMeanings.sessions,
  },
  connect: {
    usage:
      'connect [FRAMEWORK] [--database NAME] [--login NAME] [--reader] [--all] [--show-password] [--router] [--pool] [--tunnel] [--json]',
    help: 'print the one setting, with its password, that an application needs to connect',
    options: {
      database: text('NAME', 'the database of an application other than the first'),
      login: text('NAME', 'a login other than the owner'),
      reader: toggle("the database's read-only login, instead of the application's"),
      tunnel: toggle('open a port on this machine that leads to the primary over SSH, until ctrl-C'),
      all: toggle('show every URL, the variables, and where the data is'),
      showPassword: toggle("show what --all shows, with the password of the application's user"),
      router: toggle("write a router for the application's machine into the directory CLUSTER-router"),
      pool: toggle('write that router with a pool, and print the setting for it: no error in a switchover'),
      json,
    },
    examples: [
      ['pgaf connect django', 'or rails, spring, node, python, psql, ...'],
      ['pgaf connect --router', 'one address for any driver'],
      ['pgaf connect --tunnel', 'for DBeaver or a migration on this machine'],
    ],
    exits: exitMeanings.connect,
  },
  logs: {
    usage:
      'logs [NAME|FILE...] [-f] [--since TIME] [--tail N] [--grep RE] [--level LEVEL] [--json] [--secrets] ' +
      '[--encoding ENCODING]',
    help: 'show the logs of pg_autoctl and PostgreSQL on all hosts, or saved logs, merged by time',
    options: logOptions,
    examples: [
      ['pgaf logs pg_node1 db-3 -f --level warning'],
      ['pgaf logs --since 15m --grep timeline'],
      ['pgaf logs ./pg_node1.log', 'a saved log: needs no configuration'],
    ],
    exits: exitMeanings.logs,
  },
  audit: {
    usage: 'audit [-n N] [-f] [--details] [--json]',
    help: 'show what was done to the cluster, by whom, and how it ended',
    options: {count, follow, details: toggle('also show the result and the commands of each action'), json},
    examples: [['pgaf audit -n 50'], ['pgaf audit -n 1 --details', 'the commands of the last action']],
    exits: exitMeanings.audit,
  },
  'backup list': {
    usage: 'backup list [DIR] [--json]',
    help: 'list the backups on this machine, on the VMs and in the archive',
    options: {json},
    examples: [['pgaf backup list'], ['pgaf backup list /mnt/backups']],
    exits: exitMeanings.printedForCluster,
  },
  'backup fetch': {
    usage: 'backup fetch [--due] [--dry-run]',
    help: 'let this machine fetch the newest verified backup of the VMs daily, and after sleep',
    options: {
      due: toggle('install no timer, but do its work: fetch a backup unless one of the last day is here'),
      dryRun: {...toggle('only try the connections to the VMs; also --plan'), aliases: ['plan']},
    },
    examples: [
      ['pgaf backup fetch', 'installs a timer of systemd or launchd'],
      ['pgaf backup fetch --due', 'for another scheduler, every hour'],
    ],
    exits: exitMeanings.backupFetch,
  },
  'backup try': {
    usage: 'backup try [BACKUP] [--rate RATE] [--json]',
    help: 'start PostgreSQL on a copy of a backup, in a temporary container, and query it',
    options: {rate: text('RATE', 'copy at most this much per second, such as 50M or 800k'), json},
    examples: [
      ['pgaf backup try', 'the newest backup'],
      ['pgaf backup try 2026-12-20T104120Z', 'a name of `pgaf backup list`, or a directory'],
    ],
    exits: exitMeanings.backupTry,
  },
  backup: {
    usage: 'backup [DIR] [--rate RATE]',
    help: 'copy the data of a standby to this machine, and check the copy',
    options: {rate: text('RATE', 'copy at most this much per second, such as 50M or 800k')},
    examples: [
      ['pgaf backup'],
      ['pgaf backup /mnt/backups --rate 50M'],
      ['pgaf backup list', 'the backups that you have'],
    ],
    exits: exitMeanings.backup,
  },
  'archive list': {
    usage: 'archive list [--json]',
    help: 'list the backups in the archive, and the range for point-in-time recovery',
    options: {json},
    examples: [['pgaf archive list']],
    exits: exitMeanings.archive,
  },
  'archive backup': {
    usage: 'archive backup',
    help: 'let pgBackRest copy the data of the primary into the archive',
    options: {},
    examples: [['pgaf archive backup']],
    exits: exitMeanings.archive,
  },
  'archive try': {
    usage: 'archive try [--json]',
    help: 'restore the newest backup and all WAL of the archive in a temporary container, and query it',
    options: {json},
    examples: [['pgaf archive try']],
    exits: exitMeanings.backupTry,
  },
  undo: {
    usage:
      'undo [ID] [--with IDS] [--without IDS] [--list] [--at TIME] [--database NAME] [--table NAME] [--new-name] [--new-database]',
    help: 'restore what a DROP, a TRUNCATE, a DELETE or an UPDATE destroyed',
    options: {
      with: text('IDS', 'also revert these lines, such as 7413,7415'),
      without: text('IDS', 'leave out these parts of the line; --dry-run shows them'),
      list: toggle('only list what destroyed data'),
      at: text('TIME', 'take a table from this time, such as 20m or "2026-12-20 03:00"'),
      database: text('NAME', 'the database of that table'),
      table: text('NAME', 'the table; with an ID: only this one'),
      newName: toggle('change nothing that exists: create the tables as they were, under new names'),
      newDatabase: toggle('change nothing that exists: create the database as it was, under a new name'),
      ...actionOptions,
    },
    examples: [
      ['pgaf undo', 'choose from the list'],
      ['pgaf undo 7412 --dry-run', 'show the difference, and change nothing'],
      ['pgaf undo --at 20m --database shop --table orders'],
    ],
    exits: exitMeanings.undo,
  },
  import: {
    usage: 'import SOURCE [--database NAME] [--role NAME]',
    help: 'copy an existing database into the cluster, from its URL or a dump of pg_dump',
    options: {
      database: text('NAME', 'the database of an application other than the first'),
      role: text('NAME', 'the role as which the application logs in to the source, if pgaf cannot tell'),
      ...actionOptions,
    },
    examples: [
      ['pgaf import postgresql://shop@old.example.com/shop', 'asks for the password'],
      ['pgaf import shop.sql.gz --dry-run', 'rehearse it, and change nothing'],
    ],
    exits: exitMeanings.import,
  },
  ...changeVerbs,
  upgrade: upgradeCommand,
  shell: {
    usage: 'shell NAME',
    help: 'open a shell in a container: NAME is a node, a host or `monitor`',
    options: {timeout},
    examples: [['pgaf shell pg_node1'], ['pgaf shell monitor']],
    exits: exitMeanings.session,
  },
  psql: {
    usage: 'psql NAME [--write] [-- ARGV...]',
    help: 'open psql in a container, read-only unless --write',
    options: {write: toggle('let psql write; without this it is read-only'), ...sessionOptions},
    examples: [['pgaf psql pg_node1'], ["pgaf psql db-2 -- -c 'select pg_is_in_recovery()'"]],
    exits: exitMeanings.session,
  },
  autoctl: {
    usage: 'autoctl NAME [-- ARGV...]',
    help: 'run pg_autoctl in a container; without ARGV: open a prompt that completes its commands',
    options: sessionOptions,
    examples: [['pgaf autoctl monitor -- show state']],
    exits: exitMeanings.session,
  },
  exec: {
    usage: 'exec NAME [-t] -- ARGV...',
    help: 'run a program in a container, also in a pipe; -t: give it a terminal',
    options: sessionOptions,
    examples: [['pgaf exec pg_node1 -- pg_dump --format=custom orders >orders.dump']],
    exits: exitMeanings.session,
  },
  'config init': {
    usage: 'config init',
    help: 'ask about your VMs, and write the configuration',
    options: {},
    examples: [['pgaf config init']],
    exits: exitMeanings.configInit,
  },
  'config check': {
    usage: 'config check',
    help: 'validate the configuration and try every connection',
    options: {},
    examples: [['pgaf config check'], ['pgaf config check --cluster orders', 'only this cluster']],
    exits: exitMeanings.configCheck,
  },
  'config schema': {
    usage: 'config schema',
    help: 'print the JSON Schema of the configuration',
    options: {},
    examples: [['pgaf config schema >schema.json']],
    exits: exitMeanings.printed,
  },
  'install-on': {
    usage: 'install-on HOST [--archive FILE] [--serve]',
    help: 'install or update pgaf on a host over SSH; the host needs neither Node nor root',
    options: {
      archive: text('FILE', 'install this tarball, written by `npm run package`, instead of the running program'),
      serve: toggle('also install `pgaf serve` there as a service, with the secrets of its receivers'),
    },
    examples: [
      ['pgaf install-on db-1'],
      ['pgaf install-on ops-1 --serve', 'let a machine outside the cluster send the alerts'],
    ],
    exits: exitMeanings.installOn,
  },
  completion: {
    usage: 'completion bash|zsh|fish',
    help: 'print the script that completes commands and names in your shell',
    options: {},
    examples: [
      ['source <(pgaf completion bash)', 'in ~/.bashrc; the same with zsh in ~/.zshrc'],
      ['pgaf completion fish | source', 'in ~/.config/fish/config.fish'],
    ],
    exits: exitMeanings.printed,
  },
} satisfies Record<string, CommandEntry>;

export type CommandName = keyof typeof commands;
