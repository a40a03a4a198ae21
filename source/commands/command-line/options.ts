import {actionKinds} from '../../actions/registry.ts';
import {readUsage} from '../../actions/usage.ts';

/** One option of the command line. `takes`: what its value stands for; without it, it is given or not. */
export type CommandOption = {
  type: 'string' | 'boolean' | 'number';
  takes?: string;
  shortFlag?: string;
  default?: string | boolean | number;
  /** A short phrase. The list of commands says which command takes the option. */
  help: string;
};

/** Every option but those of single actions, which their usages name. Parsing, --help and completion come out of it. */
export const options = {
  config: {
    type: 'string',
    takes: 'FILE',
    help: 'configuration file; default: ./pgaf.yaml, then $XDG_CONFIG_HOME/pgaf/config.yaml',
  },
  cluster: {type: 'string', takes: 'CLUSTER', help: 'cluster to use, when the configuration has several'},
  formation: {type: 'string', takes: 'FORMATION', help: 'formation to use, instead of the configured one'},
  readOnly: {type: 'boolean', default: false, help: 'refuse everything that changes the cluster'},
  color: {type: 'boolean', default: true, help: 'print without colors (NO_COLOR does the same)'},
  logFile: {type: 'string', takes: 'FILE', help: 'log file of pgaf; default: $XDG_STATE_HOME/pgaf/pgaf.log'},
  json: {type: 'boolean', default: false, help: 'print JSON to standard output'},
  showPassword: {type: 'boolean', default: false, help: "show the password of the application's user too"},
  watch: {type: 'boolean', shortFlag: 'w', default: false, help: 'print the status every second'},
  all: {type: 'boolean', default: false, help: 'print one line for each cluster of the configuration, the worst first'},
  changes: {type: 'boolean', default: false, help: 'print the status now, and again whenever it changes'},
  timeout: {type: 'number', takes: 'SECONDS', default: 15, help: 'how long to wait for hosts that are slow to answer'},
  count: {type: 'number', takes: 'N', shortFlag: 'n', default: 10, help: 'show the newest N entries'},
  follow: {type: 'boolean', shortFlag: 'f', default: false, help: 'print new entries as they arrive'},
  output: {type: 'string', takes: 'FILE', shortFlag: 'o', help: 'write to this new file, not to standard output'},
  full: {
    type: 'boolean',
    default: false,
    help: 'write an archive with the report, all logs, settings and files, without passwords',
  },
  redact: {type: 'boolean', default: true, help: 'leave passwords and keys in the report'},
  tail: {type: 'number', takes: 'N', help: 'begin with the newest N lines of each log; default without --since: 1000'},
  grep: {
    type: 'string',
    takes: 'RE',
    help: 'print only entries that match this regular expression; small letters also match capitals',
  },
  level: {
    type: 'string',
    takes: 'LEVEL',
    help: 'print only this level and worse: debug, info, warning, error or fatal',
  },
  secrets: {type: 'boolean', default: false, help: 'show passwords that are in the logs'},
  encoding: {
    type: 'string',
    takes: 'ENCODING',
    help: 'encoding of lines that are not UTF-8, such as windows-1251; default: pgaf recognizes it',
  },
  dryRun: {type: 'boolean', default: false, help: 'show the checks and the plan, and run nothing'},
  yes: {
    type: 'boolean',
    shortFlag: 'y',
    default: false,
    help: 'do not ask for confirmation',
  },
  force: {
    type: 'boolean',
    default: false,
    help: 'run even though checks failed, where that is allowed; recorded in the audit log',
  },
  plan: {type: 'boolean', default: false, help: 'show the checks and the plan, and change nothing'},
  resume: {type: 'boolean', default: false, help: 'has no effect: a bootstrap always resumes'},
  rolling: {
    type: 'boolean',
    default: false,
    help: 'recreate running containers one after the other, where a change needs it',
  },
  replace: {
    type: 'string',
    takes: 'NODE',
    help: 'register this node again after its machine has lost its data',
  },
  rebuildMonitor: {type: 'boolean', default: false, help: 'recreate a lost monitor, or move it to another host'},
  rotatePasswords: {
    type: 'boolean',
    default: false,
    help: 'set new passwords without downtime',
  },
  ssl: {
    type: 'boolean',
    default: false,
    help: 'turn on or strengthen TLS without downtime',
  },
  changeAddresses: {
    type: 'boolean',
    default: false,
    help: 'register the nodes and the monitor at the addresses in the configuration',
  },
  removeAccess: {
    type: 'boolean',
    default: false,
    help: 'lock out applications whose database or addresses are no longer in the configuration',
  },
  keepPassword: {
    type: 'boolean',
    default: false,
    help: 'with --restore: the application keeps the password that it has in the backup',
  },
  details: {type: 'boolean', default: false, help: 'show every check, file and command of the plan'},
  database: {type: 'string', takes: 'NAME', help: 'the database of another application than the first'},
  teardown: {type: 'string', takes: 'CLUSTER', help: 'delete that cluster with its data, passwords and files'},
  restore: {
    type: 'string',
    takes: 'BACKUP',
    help: 'create the cluster with the data of a backup: latest, a name that `pgaf backup list` shows, or a folder',
  },
  rate: {type: 'string', takes: 'RATE', help: 'copy at most this much per second, such as 50M or 800k'},
  scenario: {
    type: 'string',
    takes: 'SCENARIO',
    help: 'scenario to play: a name that `pgaf scenarios` lists, or a file',
  },
  speed: {type: 'number', takes: 'N', default: 1, help: 'run N times as fast as real time'},
  seed: {
    type: 'number',
    takes: 'N',
    default: 1,
    help: 'the same number always plays the same random events',
  },
  step: {type: 'boolean', default: false, help: 'begin with the time stopped; :step moves it forward'},
  nodes: {type: 'number', takes: 'N', help: 'number of data nodes; default: 3 for each group'},
  groups: {type: 'number', takes: 'N', default: 1, help: 'number of groups, all of the same size'},
  write: {type: 'boolean', default: false, help: 'let psql write; without this it is read-only'},
  tty: {
    type: 'boolean',
    shortFlag: 't',
    default: false,
    help: 'give the program a terminal, even if pgaf has none',
  },
  interactive: {
    type: 'boolean',
    shortFlag: 'i',
    default: false,
    help: 'has no effect: standard input is always passed on',
  },
  archive: {
    type: 'string',
    takes: 'FILE',
    help: 'install this archive, written by `npm run package`, instead of the running program',
  },
  help: {type: 'boolean', shortFlag: 'h', default: false, help: 'show this help'},
  version: {type: 'boolean', shortFlag: 'V', default: false, help: 'show the version'},
} as const satisfies Record<string, CommandOption>;

export type OptionName = keyof typeof options;

/** What every command takes. */
export const commonOptions: readonly OptionName[] = [
  'config',
  'cluster',
  'formation',
  'readOnly',
  'color',
  'logFile',
  'help',
  'version',
];

/** What every action takes beside the options of its usage. */
export const optionsOfActions: readonly OptionName[] = ['dryRun', 'yes', 'force', 'json'];

/** What shapes the simulated cluster. */
export const demoOptions: readonly OptionName[] = ['scenario', 'speed', 'seed', 'step', 'nodes', 'groups'];

/** The options that usages of actions name, by the key under which they are parsed; the usage says the rest. */
export function actionOptions(): ReadonlyMap<string, {name: string; takes: string | undefined}> {
  const named = actionKinds.flatMap(kind => readUsage(kind.usage).options);
  // `pgaf report --at` goes with `--since`, which an action has too.
  return new Map([...named, {name: 'at', takes: 'TIME'}].map(option => [keyOf(option.name), option]));
}

/** As it is typed: `--log-file`; what is on unless it is taken away is typed to take it away. */
export function typedAs(key: string): string {
  const isOn = key === 'color' || key === 'redact';
  return `--${isOn ? 'no-' : ''}${key.replaceAll(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)}`;
}

function keyOf(name: string): string {
  return name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}
