import type {ActionKind} from '../../actions/action.ts';
import {actionKinds} from '../../actions/registry.ts';
import {reservedWords} from '../../actions/reserved-names.ts';
import {readUsage} from '../../actions/usage.ts';
import {actionHelp} from '../help/action-help.ts';
import {type CommandEntry, commands} from './command-table.ts';
import {exitMeanings} from './exit-status.ts';
import {actionOptions, text, toggle} from './options.ts';

const ownCommands: readonly CommandEntry[] = Object.values(commands);

/** Every command in the order in which they are listed. The actions come from their registry. */
export const commandList = ownCommands.toSpliced(
  ownCommands.indexOf(commands['config init']),
  0,
  ...actionKinds.map(commandOfAction),
);

/** The commands that a configured action of the same name replaces. */
export const overridableWords: readonly string[] = [
  ...new Set(commandList.flatMap(({usage}) => fixedWords(usage)[0] ?? [])),
].filter(word => !reservedWords.includes(word));

function commandOfAction(action: ActionKind): CommandEntry {
  const {usage, help, id} = action;
  const {examples = [], options: meanings = {}} = actionHelp[id] ?? {};
  const own = readUsage(usage).options.map(
    ({name, takes}) =>
      [
        name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase()),
        takes === undefined ? toggle(meanings[name] ?? '') : text(takes, meanings[name] ?? ''),
      ] as const,
  );
  return {
    usage,
    help,
    options: {...Object.fromEntries(own), ...actionOptions},
    examples,
    exits: exitMeanings.action,
    action,
  };
}

/** Builds the command entry for a custom action from a cluster's configuration. */
export function commandOfTeam({name, help}: {name: string; help: string}): CommandEntry {
  const [options, exits] = [actionOptions, exitMeanings.action];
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

/** Finds the commands that the typed words may mean. For actions, returns all with the same first word, because later words decide. */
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
