import {createContext, use} from 'react';
import {toAscii} from '../terminal/ascii.ts';
import {createStyle, type Style} from '../terminal/style.ts';
import {safeLine} from '../text/safe-line.ts';

/** What the terminal can show. */
export type Appearance = {
  style: Style;
  /** false: marks, rules and sparklines fall back to ASCII, and so does text from outside. */
  unicode: boolean;
};

export const AppearanceContext = createContext<Appearance>({style: createStyle(0, false), unicode: true});

export function useAppearance(): Appearance {
  return use(AppearanceContext);
}

/** A text from outside as the terminal may get it. Ink alone would pass on its colours and links. */
export function drawable(text: string, {unicode}: Appearance): string {
  return unicode ? safeLine(text) : toAscii(safeLine(text));
}
