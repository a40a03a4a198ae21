import {hidden} from '../keys/hint.ts';
import {type ScreenByName, screensWithNode} from '../screen.ts';
import {opens, type ScreenControls, type ScreenKey, type ScreenRecord, taskKey, within} from '../screen-record.ts';
import {databaseRows, selectedDatabase} from './database-rows.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    databases: {selected: string | undefined};
  }
}

const additions = ['add', 'login', 'reader', 'address', 'extension'].map(word => `databases ${word}`);

function optionOf({store}: ScreenControls, screen: ScreenByName<'databases'>): readonly string[] {
  const row = selectedDatabase(store.getState(), screen);
  return row === undefined ? [] : ['--database', row.name];
}

/** The key of a command that takes the selected database as an option. */
function optionKey(...[id, key, short, title, command]: Parameters<typeof taskKey>): ScreenKey<'databases'> {
  return {
    ...taskKey(id, key, short, title, command),
    run: (controls, screen) => controls.startTask(command, optionOf(controls, screen)),
  };
}

/** What an owner adds and hands out. */
export const databasesScreen: ScreenRecord<'databases'> = {
  name: 'databases',
  openedBy: [
    {
      id: 'databases',
      keys: ['u'],
      title: 'show the databases with their users, addresses and extensions',
      short: 'databases',
      isRare: true,
      screens: [...screensWithNode, 'safety', 'disk', 'parameters'],
      group: 'look',
      run: opens({name: 'databases', selected: undefined}),
    },
  ],
  keys: [
    {
      id: 'databases:connect',
      keys: ['c', 'enter'],
      title: 'connect an application or this laptop to the database',
      short: 'connect',
      run: (controls, screen) =>
        controls.openPrompt(['connect', 'connect --reader', 'connect --tunnel'], optionOf(controls, screen)),
    },
    {
      id: 'databases:add',
      keys: ['A'],
      title: 'add a database, a login, a read-only login, an address or an extension',
      short: 'add',
      group: 'change',
      run: ({openPrompt}) => openPrompt(additions),
    },
    optionKey('databases:password', 'P', 'password', 'change the password of its login', 'change-application-password'),
    optionKey('databases:import', 'I', 'import', 'import into the database', 'import'),
    taskKey('databases:export', 'E', 'export', 'dump the database into a file on this machine', 'databases export'),
    taskKey('databases:copy', 'C', 'copy', 'copy the database for staging', 'databases copy'),
  ],
  offer: (_state, {id}) => (id.startsWith('databases:') || id === 'retry' ? undefined : hidden),
  move({store, replace}, screen, by) {
    const names = databaseRows(store.getState()).map(({name}) => name);
    const index = Math.max(0, names.indexOf(screen.selected ?? ''));
    replace({...screen, selected: names[within(names.length, index + by)]});
  },
  select: ({replace}, screen, selected) => replace({...screen, selected}),
};
