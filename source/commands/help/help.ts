import {wrapAfter} from '../../terminal/width.ts';
import {fewNames} from '../../text/words.ts';
import {commandList, fixedWords} from '../command-line/command-list.ts';
import {commonExits, type ExitMeaning, exitMeanings} from '../command-line/exit-status.ts';
import {type CommandOption, commonOptions, typedAs} from '../command-line/options.ts';

/** One section of the help. Each row has what the user types on the left, and its meaning on the right. */
export type HelpSection = {title: string; rows: readonly HelpRow[]; note?: string};

/** The text of `pgaf help all`, from the lists of commands and options, in lines of at most `columns`. */
export function helpText(columns?: number): string {
  return commandHelpSections(exitSummary)
    .map(section => sectionText(section, columns))
    .join('\n\n');
}

/** Formats a help section in lines of at most `columns` characters. */
export function sectionText({title, rows, note}: HelpSection, columns = Number.POSITIVE_INFINITY): string {
  const notes = note === undefined ? [] : wrapAfter('  ', note, columns);
  return [title, ...table(rows, columns), ...notes].join('\n');
}

/** The content of --help, for other forms such as the manual page. */
export function commandHelpSections(exits: readonly HelpRow[]): readonly HelpSection[] {
  return [
    {
      title: 'Usage',
      rows: commandList.map(({usage, help}): HelpRow => [`pgaf ${usage}`.trimEnd(), help]),
      note: noteOnActions,
    },
    {
      title: 'Options',
      rows: Object.entries(commonOptions).map(each => [typedOption(each), each[1].help]),
    },
    {title: 'Options of some commands', rows: ownOptionRows()},
    {title: 'Exit status', rows: exits},
  ];
}

/** A row for each meaning of each option, which names the commands in which the option has that meaning. */
function ownOptionRows(): readonly HelpRow[] {
  const uses = commandList.flatMap(({usage, options}) =>
    Object.entries(options).map(each => ({typed: typedOption(each), help: each[1].help, usage})),
  );
  return [...Map.groupBy(uses, ({typed}) => typed)].flatMap(([typed, all]) =>
    [...Map.groupBy(all, ({help}) => help)].map(([help, same]): HelpRow => {
      const names = new Set(same.map(({usage}) => fixedWords(usage).join(' ')));
      return [typed, `${fewNames([...names])}: ${help}`];
    }),
  );
}

export const noteOnActions = 'Every action shows its checks and its commands, and asks before it runs them.';

export type HelpRow = readonly [left: string, right: string];

const {status, action} = exitMeanings;
const exitSummary: readonly HelpRow[] = [
  ['status, triage', listed(status.slice(0, 4), ', ')],
  ['actions', `${listed(action.slice(0, 3), ', ')},`],
  ['', listed(action.slice(3, 4), ', ')],
  ['shell, psql, autoctl, exec', 'that of the program; above 128 when a signal ended it; 4 refused'],
  ['all', '64 wrong usage, 69 nothing reachable, 78 configuration, 70 the simulated cluster failed (demo, drill)'],
];

/** The exit statuses of every command. Commands with the same statuses share a row. The last row has the statuses that most commands share. */
export function exitRows(): readonly {commands: readonly string[]; exits: string}[] {
  const rows = [...Map.groupBy(commandList, ({exits}) => exits)].map(([exits, entries]) => ({
    commands: [...new Set(entries.map(entry => (entry.action === undefined ? commandName(entry) : 'actions')))],
    exits: listed(
      exits.filter(each => !commonExits.includes(each)),
      '; ',
    ),
  }));
  return [...rows, {commands: ['all'], exits: listed(commonExits, '; ')}];
}

/** The name of a command without its placeholders: `pgaf config check`. */
export function commandName({usage}: {usage: string}): string {
  return ['pgaf', ...fixedWords(usage)].join(' ');
}

function listed(exits: readonly ExitMeaning[], separator: string): string {
  return exits.map(([status, meaning]) => `${status} ${meaning}`).join(separator);
}

/** The maximum width of the left help column. After a longer entry, the description starts on the next line. */
const widest = 34;

function table(rows: readonly HelpRow[], columns: number): readonly string[] {
  const width = Math.min(widest, Math.max(...rows.map(([left]) => left.length)));
  return rows.flatMap(([left, right]) => {
    if (right === '') return [`  ${left}`];
    const isLong = left.length > width;
    const lines = wrapAfter(`  ${(isLong ? '' : left).padEnd(width)}  `, right, columns);
    return isLong ? [`  ${left}`, ...lines] : lines;
  });
}

/** An option with its short form and its placeholder: `--count, -n N`. */
export function typedOption([key, option]: readonly [string, CommandOption]): string {
  const short = option.shortFlag === undefined ? '' : `, -${option.shortFlag}`;
  return `${typedAs([key, option])}${short}${option.takes === undefined ? '' : ` ${option.takes}`}`;
}
