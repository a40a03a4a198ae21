import {errorText, good, type Outcome} from '../outcome/outcome.ts';

/** Decides which lines are shown, and where in a line it matched. */
export type LineFilter = {
  matches(text: string): boolean;
  /** The ranges to highlight, as [start, end) in characters and in order. An inverted filter has none. */
  ranges(text: string): readonly (readonly [start: number, end: number])[];
  inverted: boolean;
  /** A pattern that finds every match even when many lines are searched as one text. Undefined for an inverted or anchored filter. */
  within: RegExp | undefined;
};

/**
 * Parses a filter: plain text, or `/regular expression/`. A leading `!` shows the lines that do not match (`\!` is a plain exclamation mark). The filter
 * ignores case unless it has a capital letter. An empty filter matches everything.
 */
export function parseFilter(input: string): Outcome<LineFilter> {
  const inverted = input.startsWith('!');
  const body = inverted ? input.slice(1) : input.replace(/^\\!/, '!');
  if (body === '' || body === '/')
    return good({matches: () => true, ranges: () => [], inverted: false, within: undefined});

  const pattern = /^\/(.+?)\/?$/.exec(body)?.[1];
  const source = pattern ?? RegExp.escape(body);
  const exact = hasCapital(pattern === undefined ? body : pattern.replace(/\\./g, ''));
  const flags = exact ? '' : 'i';
  try {
    const one = new RegExp(source, flags);
    const all = new RegExp(source, `${flags}g`);
    return good({
      matches: text => one.test(text) !== inverted,
      ranges: text => (inverted ? [] : placesOf(all, text)),
      inverted,
      within: inverted || isAboutPlace(pattern) ? undefined : new RegExp(source, `${flags}g`),
    });
  } catch (error) {
    return {ok: false, problem: {kind: 'configuration', message: errorText(error)}};
  }
}

/** Whether a pattern depends on its surroundings: it has anchors, word boundaries, lookarounds or backreferences. */
function isAboutPlace(pattern: string | undefined): boolean {
  return pattern !== undefined && /[\^$]|\\[bB\dk]|\(\?(?!:)/.test(pattern.replaceAll('[^', '['));
}

function placesOf(pattern: RegExp, text: string): [number, number][] {
  const places: [number, number][] = [];
  for (const match of text.matchAll(pattern)) {
    if (match[0] !== '') places.push([match.index, match.index + match[0].length]);
  }
  return places;
}

function hasCapital(text: string): boolean {
  return text !== text.toLowerCase();
}
