import {wrapAfter} from '../../terminal/width.ts';
import {commandList, commandsCalled, fixedWords} from '../command-line/command-list.ts';
import type {CommandEntry} from '../command-line/command-table.ts';
import {commonOptions, typedAs} from '../command-line/options.ts';
import {mostLiteral, partsOf} from '../completion/complete.ts';
import {commandName, type HelpRow, type HelpSection, noteOnActions, sectionText, typedOption} from './help.ts';
import {similarCommands} from './similar-commands.ts';

/** Help has to fit the smallest usual terminal. */
const columns = 80;

/** Finds the command that the words name, or all commands that begin with them, such as `maintenance`. Empty when none matches. */
export function commandsMeant(words: readonly string[]): readonly CommandEntry[] {
  const possible = mostLiteral(commandList, words);
  const whole = possible.filter(({usage}) => partsOf(usage).length === words.length);
  if (whole.length > 0) return whole;
  if (possible.length > 0) return possible;
  const called = commandsCalled(words);
  return called.some(({action}) => action !== undefined) ? called : called.slice(0, 1);
}

/** The text of `pgaf help COMMAND`, for commands that begin with the same words. */
export function commandHelp(entries: readonly CommandEntry[]): string {
  const examples = entries.flatMap(entry => entry.examples.map(([line, effect = '']): HelpRow => [line, effect]));
  const sections: readonly HelpSection[] = [
    {title: 'Options', rows: [...new Map(entries.flatMap(optionRows))], note: noteOnOptions},
    {title: 'Examples', rows: examples},
    ...similarSections(entries),
    ...exitSections(entries),
  ];
  return [usageText(entries), ...sections.map(section => sectionText(section, columns))].join('\n\n');
}

function usageText(entries: readonly CommandEntry[]): string {
  const note = entries.some(({action}) => action !== undefined) ? wrapAfter('  ', noteOnActions, columns) : [];
  const usages = entries.flatMap(entry => [...usageLines(entry), ...wrapAfter('    ', sentence(entry.help), columns)]);
  return ['Usage', ...usages, ...note].join('\n');
}

/** A usage that is too long continues below its first option. An option stays on one line with its value. */
function usageLines(entry: CommandEntry): readonly string[] {
  const name = commandName(entry);
  const rest = `pgaf ${entry.usage}`.slice(name.length).trim();
  const glued = rest.replaceAll(/\[[^\]]*\]/g, option => option.replaceAll(' ', '\u00a0'));
  return wrapAfter(`  ${name} `, glued, columns).map(line => line.replaceAll('\u00a0', ' ').trimEnd());
}

/** Turns a command's short help into a sentence. A trailing remark about an option is dropped, because the option has its own row. */
function sentence(help: string): string {
  const [phrase = ''] = help.split('. --');
  return `${phrase.charAt(0).toUpperCase()}${phrase.slice(1)}${phrase.endsWith('.') ? '' : '.'}`;
}

function optionRows({options}: CommandEntry): readonly HelpRow[] {
  return Object.entries(options).map(([key, option]) => [
    typedOption([key, option]),
    typeof option.default === 'number' ? `${option.help}; default: ${option.default}` : option.help,
  ]);
}

const noteOnOptions = `Every command takes ${Object.entries(commonOptions).map(typedAs).join(', ')}: see pgaf help all.`;

function similarSections(entries: readonly CommandEntry[]): readonly HelpSection[] {
  const names = entries.map(({usage}) => fixedWords(usage).join(' '));
  return similarCommands
    .filter(group => names.some(name => Object.hasOwn(group, name)))
    .map(group => ({
      title: 'Which command?',
      rows: Object.entries(group).map(([name, situation]): HelpRow => [`pgaf ${name}`, situation]),
    }));
}

function exitSections(entries: readonly CommandEntry[]): readonly HelpSection[] {
  const groups = [...Map.groupBy(entries, ({exits}) => exits)];
  return groups.map(([exits, members]) => ({
    title: `Exit status${groups.length === 1 ? '' : ` of ${members.map(commandName).join(', ')}`}`,
    rows: exits.map(([status, meaning]): HelpRow => [String(status), meaning]),
  }));
}
