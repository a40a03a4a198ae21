import {situationOf} from '../../actions/context.ts';
import {failedBackup} from '../../cluster/readings/containers/watcher-reading.ts';
import {fixOffer} from '../../triage/fix-action.ts';
import {hidden} from '../keys/hint.ts';
import {screensWithNode} from '../screen.ts';
import {opens, type ScreenControls, type ScreenRecord, taskKey, within} from '../screen-record.ts';
import {safetyRows, tasksOfFindings} from './safety-rows.ts';
import {safetyTopics} from './safety-topics.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    safety: {row: number};
  }
}

/** Starts the fix of this row's gap. A row without one lists its commands. */
function fixRow(controls: ScreenControls, index: number): void {
  const {store, incident, startTask, openPrompt, actions, environment, collector} = controls;
  const state = store.getState();
  const {id, task, findings = []} = safetyRows(state)[index] ?? {};
  const {finding} = fixOffer(situationOf(state), state.kinds, findings);
  const [ofFinding] = findings.flatMap(({code}) => tasksOfFindings[code] ?? []);
  if (id === 'restore' && failedBackup(state.snapshot.hosts) !== undefined)
    void environment.retryBackup?.(collector).then(actions.start);
  else if (task !== undefined) startTask(task);
  else if (finding !== undefined) incident.findings.remedy(finding.code);
  else if (ofFinding !== undefined) startTask(ofFinding);
  else openPrompt(safetyTopics[index]?.tasks);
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
      screens: [...screensWithNode, 'triage', 'disk', 'map', 'databases', 'parameters'],
      group: 'look',
      run: opens({name: 'safety', row: 0}),
    },
  ],
  keys: [
    {
      id: 'safety:open',
      keys: ['enter', '!'],
      title: 'start the fix of the selected row, or list its commands',
      short: 'fix',
      run: (controls, {row}) => fixRow(controls, row),
    },
    taskKey('safety:backup', 'B', 'backup', 'take a backup to this machine', 'backup'),
    taskKey('safety:test-restore', 'T', 'test', 'test the restore of a backup', 'backup try'),
    taskKey('safety:test-alert', 'A', 'alert', 'send a test alert', 'serve --test'),
    taskKey('safety:edit', 'E', 'edit', 'edit the configuration in $EDITOR, and apply it', 'edit'),
    taskKey('safety:restore', 'R', 'restore', 'create the cluster again from a backup', 'restore'),
  ],
  offer: (_state, {id}) => (id.startsWith('safety:') || id === 'retry' ? undefined : hidden),
  move: ({replace}, screen, by) => replace({...screen, row: within(safetyTopics.length, screen.row + by)}),
  select: ({replace}, screen, row) => replace({...screen, row: safetyTopics.findIndex(({id}) => id === row)}),
};
