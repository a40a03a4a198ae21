import {hidden} from '../keys/hint.ts';
import {screensWithNode} from '../screen.ts';
import {opens, type ScreenKey, type ScreenRecord, within} from '../screen-record.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    safety: {row: number};
  }
}

/** The rows of Safety, each with the commands of the menu that close its gaps. */
export const safetyTopics = [
  {id: 'vm', condition: 'one VM is lost', tasks: ['triage', 'repair', 'events', 'install-guard']},
  {id: 'undo', condition: 'data is deleted', tasks: ['undo', 'backup']},
  {id: 'restore', condition: 'a restore is due', tasks: ['backup', 'backup try', 'backup list', 'restore']},
  {
    id: 'outside',
    condition: 'all VMs are lost',
    tasks: ['backup fetch', 'backup', 'edit', 'archive backup', 'archive try', 'archive list'],
  },
  {id: 'alerts', condition: 'nobody is looking', tasks: ['serve --test', 'silence', 'silence off', 'edit', 'apply']},
  {id: 'routers', condition: 'the primary moves', tasks: ['repair', 'map', 'renew-pools', 'apply']},
  {id: 'disk', condition: 'a disk fills', tasks: ['disk']},
  {
    id: 'updates',
    condition: 'updates wait',
    tasks: ['rolling-restart --reboot', 'update', 'apply --rolling', 'upgrade --to --rehearse'],
  },
  {id: 'drift', condition: 'settings drift', tasks: ['apply', 'edit', 'rolling-restart']},
] as const;

export type SafetyTopic = (typeof safetyTopics)[number]['id'];

function taskKey(id: string, key: string, short: string, title: string, command: string): ScreenKey<'safety'> {
  return {id: `safety:${id}`, keys: [key], title, short, group: 'change', run: ({startTask}) => startTask(command)};
}

/** What would happen if something were lost, and whether anybody would hear of it. */
export const safetyScreen: ScreenRecord<'safety'> = {
  name: 'safety',
  openedBy: [
    {
      id: 'safety',
      keys: ['b'],
      title: 'show what happens if a VM or the data is lost, with backups, alerts, routers and updates',
      short: 'safety',
      screens: [...screensWithNode, 'triage', 'disk', 'map'],
      group: 'look',
      run: opens({name: 'safety', row: 0}),
    },
  ],
  keys: [
    {
      id: 'safety:open',
      keys: ['enter', '!'],
      title: 'show what can be done about the selected row',
      short: 'fix',
      run: ({openPrompt}, {row}) => openPrompt(safetyTopics[row]?.tasks),
    },
    taskKey('backup', 'B', 'backup', 'take a backup to this machine; a dialog asks first', 'backup'),
    taskKey('test-restore', 'T', 'test', 'test the restore of a backup; a dialog asks first', 'backup try'),
    taskKey('test-alert', 'A', 'alert', 'send a test alert; a dialog asks first', 'serve --test'),
    taskKey('edit', 'E', 'edit', 'edit the configuration in $EDITOR, and apply it; a dialog asks first', 'edit'),
    taskKey('restore', 'R', 'restore', 'create the cluster again from a backup; a dialog asks first', 'restore'),
  ],
  offer: (_state, {id}) => (id.startsWith('safety:') || id === 'retry' ? undefined : hidden),
  move: ({replace}, screen, by) => replace({...screen, row: within(safetyTopics.length, screen.row + by)}),
  select: ({replace}, screen, row) => replace({...screen, row: safetyTopics.findIndex(({id}) => id === row)}),
};
