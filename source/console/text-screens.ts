import {withNode} from './screen.ts';
import type {ScreenRecord} from './screen-record.ts';

declare module './screen.ts' {
  interface ScreenStates {
    help: Scrolled & Filtered;
    page: {title: string; lines: readonly string[]} & Scrolled;
  }
}

/** Every key with its meaning. A general key opens it. */
export const helpScreen: ScreenRecord<'help'> = {name: 'help'};

/** A page of plain text, such as the result of a prompt command. */
export const pageScreen: ScreenRecord<'page'> = {
  name: 'page',
  openedBy: [
    {
      id: 'connect',
      keys: ['c'],
      title: 'show how an application connects, and where the data is',
      short: '',
      screens: withNode,
      group: 'look',
      run: ({showConnection}) => void showConnection(),
    },
  ],
  page: (_state, screen) => screen,
};
