import {defaultListen, listenForms, parseListen} from '../../config/listen-address.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';

/** A flag in the format of the meow parser, plus its texts for help and completion. */
export type CommandOption = {
  /** The placeholder for the option's value, such as FILE. */
  takes?: string;
  shortFlag?: string;
  /** Other names of the option. */
  aliases?: string[];
  help: string;
} & (
  | {type: 'boolean'; default: boolean}
  | {type: 'string'; default?: never; form?: Form}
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
