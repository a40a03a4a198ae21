import {connectTasks} from './menu/tasks.ts';
import {screensWithNode} from './screen.ts';
import type {ScreenRecord} from './screen-record.ts';

declare module './screen.ts' {
  interface ScreenStates {
    help: ScrollState & FilterState;
    page: {title: string; lines: readonly string[]; copied?: string} & ScrollState;
  }
}

/** Every key and mark with its meaning. The menu opens it. */
export const helpScreen: ScreenRecord<'help'> = {
  name: 'help',
  keys: [
    {
      id: 'all-keys',
      keys: ['tab'],
      title: 'go from the list of all keys to the menu',
      short: 'commands',
      isWordless: true,
      run({back, openPrompt}) {
        back();
        openPrompt();
      },
    },
  ],
};

/** A page of plain text, such as the result of a prompt command. */
export const pageScreen: ScreenRecord<'page'> = {
  name: 'page',
  openedBy: [
    {
      id: 'connect',
      keys: ['c'],
      title: 'connect an application or this laptop',
      isWordless: true,
      short: '',
      screens: screensWithNode,
      group: 'look',
      run: ({openPrompt}) => openPrompt(connectTasks),
    },
  ],
  page: (_state, screen) => screen,
};
