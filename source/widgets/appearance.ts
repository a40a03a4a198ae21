import {createContext, use} from 'react';
import {toAscii} from '../terminal/ascii.ts';
import {createStyle, type Style} from '../terminal/style.ts';
import {safeLine} from '../text/safe-line.ts';

/** What the terminal can show. */
export type Appearance = {
  style: Style;
  /** When false, marks, rules, sparklines and external text are drawn in ASCII. */
  unicode: boolean;
};

export const AppearanceContext = createContext<Appearance>({style: createStyle(0, false), unicode: true});

export function useAppearance(): Appearance {
  return use(AppearanceContext);
}

/** Makes external text safe for the terminal. Ink alone would pass on the colours and links in the text. */
export function drawable(text: string, {unicode}: Appearance): string {
  return unicode ? safeLine(text) : toAscii(safeLine(text));
}
