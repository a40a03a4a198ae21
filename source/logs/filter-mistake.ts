import {errorText} from '../outcome/outcome.ts';
import {parseFilter} from './filter.ts';

/** Why a filter is no valid expression, and which character is wrong. */
export type FilterMistake = {at: number; why: string};

/** Finds the mistake in a filter's regular expression. Returns undefined for a valid filter. */
export function filterMistake(input: string): FilterMistake | undefined {
  const pattern = /^!?\/(.+?)\/?$/.exec(input)?.[1];
  if (pattern === undefined || parseFilter(input).ok) return undefined;
  return {at: input.indexOf('/') + 1 + mistakeAt(pattern), why: whyInvalid(pattern) ?? 'it cannot be read'};
}

/** The index of the first character that makes the expression invalid whatever follows, or else of the bracket that is not closed. */
function mistakeAt(pattern: string): number {
  const groups: number[] = [];
  let set: number | undefined;
  for (let index = 0; index < pattern.length; index++) {
    const character = pattern[index];
    if (character === '\\') index++;
    else if (set !== undefined) set = character === ']' ? undefined : set;
    else if (character === '[') set = index;
    else if (character === '(') groups.push(index);
    else if (character === ')' && groups.pop() === undefined) return index;
    if (index >= pattern.length) return index - 1;
    const begun = pattern.slice(0, index + 1);
    // The heading of a group, such as (?<name>, is valid only as a whole.
    if (set === undefined && /\(\?(?:<\w*)?$/.test(begun)) continue;
    const closed = begun + (set === undefined ? '' : ']') + ')'.repeat(groups.length);
    if (whyInvalid(closed) !== undefined) return index;
  }
  return set ?? groups.at(-1) ?? pattern.length - 1;
}

function whyInvalid(pattern: string): string | undefined {
  try {
    new RegExp(pattern);
    return undefined;
  } catch (error) {
    return errorText(error).replace(/^.*: /s, '').toLowerCase();
  }
}
