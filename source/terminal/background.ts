import type {TerminalEnvironment} from './capabilities.ts';

/** The colour theme: detected from the terminal (`auto`), for a dark or a light background, or without colours (`mono`). */
export type Theme = 'auto' | 'dark' | 'light' | 'mono';

/** Asks a terminal for the colour of its background (OSC 11 of xterm). */
export const backgroundQuestion = '\u001B]11;?\u0007';

/** Whether the terminal's answer to OSC 11 is a light colour; undefined when the text is not such an answer. */
export function isLightAnswer(answer: string): boolean | undefined {
  const channels = /^11;rgba?:([\da-f]+)\/([\da-f]+)\/([\da-f]+)/i.exec(answer)?.slice(1);
  if (channels === undefined) return undefined;
  const [red = 0, green = 0, blue = 0] = channels.map(
    digits => Number.parseInt(digits, 16) / (16 ** digits.length - 1),
  );
  // Weight the channels by perceived brightness.
  return 0.299 * red + 0.587 * green + 0.114 * blue > 0.5;
}

/** Whether the variable COLORFGBG, which some terminals set, indicates a light background. `0;15` is black on white. */
export function isLightByEnvironment({COLORFGBG: colours = ''}: TerminalEnvironment): boolean {
  return /;(?:7|15)$/.test(colours);
}

/** Whether it is safe to ask the terminal for its background colour. A terminal that does not know the query might print it. */
export function canBeAsked({TERM: terminal = ''}: TerminalEnvironment): boolean {
  return terminal !== '' && !/^(?:linux|dumb|vt\d+|ansi|cons25)/.test(terminal);
}
