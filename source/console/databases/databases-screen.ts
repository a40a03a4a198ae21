import {hidden} from '../keys/hint.ts';
import {type ScreenByName, screensWithNode} from '../screen.ts';
import {opens, type ScreenControls, type ScreenRecord, taskKey, within} from '../screen-record.ts';
import {databaseRows, selectedDatabase} from './database-rows.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    databases: {selected: string | undefined};
  }
}

const additions = ['add', 'login', 'reader', 'address', 'extension'].map(word => `databases ${word}`);

const connections = ['connect', 'connect --reader', 'connect --login', 'connect --tunnel'];
const password = 'change-application-password';

function optionOf({store}: ScreenControls, screen: ScreenByName<'databases'>): readonly string[] {
  const row = selectedDatabase(store.getState(), screen);
  return row === undefined ? [] : ['--database', row.name];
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
      run: (controls, screen) => controls.openPrompt(connections, optionOf(controls, screen)),
    },
    {
      id: 'databases:add',
      keys: ['A'],
      title: 'add a database, a login, a read-only login, an address or an extension',
      short: 'add',
      group: 'change',
      run: ({openPrompt}) => openPrompt(additions),
    },
    {
      ...taskKey('databases:password', 'P', 'password', 'change the password of one of its logins', password),
      run(controls, screen) {
        const {logins = [], reader} = selectedDatabase(controls.store.getState(), screen) ?? {};
        const isOnlyLogin = logins.length === 0 && reader === undefined;
        controls.startTask(isOnlyLogin ? password : `${password} --login`, optionOf(controls, screen));
      },
    },
    {
      ...taskKey('databases:import', 'I', 'import', 'import into the database', 'import'),
      run: (controls, screen) => controls.startTask('import', optionOf(controls, screen)),
    },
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
