import {defaultListen, listenForms, parseListen} from '../../config/listen-address.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';

/** A flag in the format of the meow parser, plus its texts for help and completion. With `readsInput`, the value `-` means standard input. */
export type CommandOption = {
  /** The placeholder for the option's value, such as FILE. */
  takes?: string;
  shortFlag?: string;
  /** Other names of the option. */
  aliases?: string[];
  help: string;
} & (
  | {type: 'boolean'; default: boolean}
  | {type: 'string'; default?: never; form?: Form; readsInput?: boolean}
  | {type: 'number'; default?: number; range?: Range}
);

/** A test for the allowed values of a number, and their description for the error message. */
type Range = readonly [holds: (value: number) => boolean, words: string];

/** A test for the allowed values of a text option, and their description for the error message. */
type Form = readonly [holds: (value: string) => boolean, words: string];

/** Command-line options, keyed by their names in camel case. */
export type OptionValues = Readonly<Record<string, CommandOption>>;

export const toggle = (help: string) => ({type: 'boolean' as const, default: false, help});
export const text = (takes: string, help: string) => ({type: 'string' as const, takes, help});
const number = (takes: string, help: string) => ({type: 'number' as const, takes, help});

const upTo = (most: number, unit = ''): Range => [
  value => value > 0 && value <= most,
  `a number${unit} above 0 and at most ${most}`,
];

/** The options that every command accepts. */
export const commonOptions = {
  config: text('FILE', 'configuration file; default: ./pgaf.yaml, then $XDG_CONFIG_HOME/pgaf/config.yaml'),
  cluster: text('CLUSTER', 'cluster to use, when the configuration has several'),
  formation: text('FORMATION', 'formation to use, instead of the configured one'),
  readOnly: toggle('refuse everything that changes the cluster'),
  color: {...toggle('print without colors (NO_COLOR does the same)'), default: true},
  logFile: text('FILE', 'log file of pgaf; default: $XDG_STATE_HOME/pgaf/pgaf.log'),
  help: {...toggle('show this help'), shortFlag: 'h'},
  version: {...toggle('show the version'), shortFlag: 'V'},
};

export const json = toggle('print JSON to standard output');
export const follow = {...toggle('print new entries as they arrive'), shortFlag: 'f'};
export const timeout = {
  ...number('SECONDS', 'how long to wait for hosts that are slow to answer'),
  default: 15,
  range: upTo(3600, ' of seconds'),
};
export const listen = {
  ...text('ADDRESS', `where to answer /metrics, /status and /healthz, or off; default: ${defaultListen}`),
  form: [value => parseListen(value) !== undefined, listenForms] satisfies Form,
};
export const count = {
  ...number('N', 'show the newest N entries'),
  shortFlag: 'n',
  default: 10,
  range: [value => Number.isInteger(value) && value >= 0, 'a whole number'] satisfies Range,
};
const details = toggle('show every check, file and command of the plan');
const yes = {...toggle('do not ask for confirmation'), shortFlag: 'y'};
const force = toggle('run even though checks failed, where that is allowed; recorded in the audit log');

const dryRun = {...toggle('show the checks and the plan, and change nothing; also --plan'), aliases: ['plan']};

/** The options that every action accepts, in addition to its own. */
export const actionOptions = {
  dryRun,
  details,
  yes,
  force,
  json,
};

export const sessionOptions = {
  tty: {...toggle('give the program a terminal, even if pgaf has none'), shortFlag: 't'},
  interactive: {...toggle('has no effect: standard input is always passed on'), shortFlag: 'i'},
  timeout,
};

export const logOptions = {
  since: text('TIME', 'begin at this time, such as 15m or "2026-12-20 10:00"'),
  follow,
  tail: number('N', 'begin with the newest N lines of each log; default without --since: 1000'),
  grep: text('RE', 'print only entries that match this regular expression; small letters also match capitals'),
  level: text('LEVEL', 'print only this level and worse: debug, info, warning, error or fatal'),
  json,
  secrets: toggle('show passwords that are in the logs'),
  encoding: text('ENCODING', 'encoding of the logs, such as windows-1251; default: UTF-8'),
};

export const bootstrapOptions = {
  dryRun,
  details,
  resume: toggle('has no effect: a bootstrap always resumes'),
  rolling: toggle('recreate running containers one after the other, where a change needs it'),
  update: toggle('with --rolling: build or pull the image afresh first'),
  rotatePasswords: toggle('change all passwords; the application then needs its new one'),
  applicationPassword: {
    ...text('SOURCE', 'change only the password of the application: new, ask, or a file that has it'),
    readsInput: true,
  },
  database: text('NAME', 'with --application-password: the database of that application, if there are several'),
  ssl: toggle('turn on or strengthen TLS without downtime'),
  replace: text('NODE', 'register this node again after its machine has lost its data'),
  rebuildMonitor: toggle('recreate a lost monitor, or move it to another host'),
  changeAddresses: toggle('register the nodes and the monitor at the addresses in the configuration'),
  removeAccess: toggle('lock out connected clients and routers that are no longer in the configuration'),
  restore: text(
    'BACKUP',
    'create the cluster with the data of a backup: latest, a name that `pgaf backup list` shows, or a directory',
  ),
  at: text('TIME', 'with --restore and an archive: the target of a point-in-time recovery, such as "2026-12-20 03:00"'),
  keepPassword: toggle('with --restore or --rotate-passwords: the application keeps its password'),
  teardown: text('CLUSTER', 'delete that cluster with its data, passwords and files'),
  yes,
  force: toggle(
    'accept a loss that the plan names, or else override the lock of another console; run without the audit log if it fails',
  ),
  json,
};

/** The highest `--speed`, in simulated seconds per real second. A higher speed would only keep the machine busy. */
export const mostSpeed = 100;

/** The options that configure the simulated cluster. */
export const simulationOptions = {
  speed: {...number('N', 'run N times as fast as real time'), default: 1, range: upTo(mostSpeed)},
  seed: {
    ...number('N', 'the same number always plays the same random events'),
    default: 1,
    range: [Number.isInteger, 'a whole number'] satisfies Range,
  },
  step: toggle('begin with the time stopped; :step moves it forward'),
  nodes: number('N', 'number of data nodes; default: 3 for each group'),
  groups: {
    ...number('N', 'number of groups, all of the same size'),
    default: 1,
    range: [
      value => Number.isInteger(value) && value >= 1 && value <= 100,
      'a whole number from 1 to 100',
    ] satisfies Range,
  },
};

/** How many data nodes a simulated cluster gets. */
export function simulatedNodes({
  groups,
  nodes = 3 * groups,
}: {
  nodes: number | undefined;
  groups: number;
}): Outcome<number> {
  if (!Number.isInteger(nodes) || nodes < groups || nodes > 300)
    return wrongUsage(`--nodes must be a whole number from ${groups} to 300, at least one for each group`);
  const fewer = nodes - (nodes % groups);
  if (fewer === nodes) return good(nodes);
  const near = fewer + groups > 300 ? `${fewer}` : `${fewer} or ${fewer + groups}`;
  return wrongUsage(`--nodes ${nodes} cannot be divided evenly among ${groups} groups: ${near} can`);
}

export function wrongUsage(message: string, fix = 'pgaf --help lists the commands and options') {
  return bad('configuration', message, {remedy: fix});
}

/** The name of an option as the user types it: `--log-file`. An option that is on by default gets the form that turns it off. */
export function typedAs([key, option]: readonly [string, CommandOption]): string {
  return `--${option.default === true ? 'no-' : ''}${key.replaceAll(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)}`;
}
