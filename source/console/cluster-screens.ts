import {unfinishedWork} from '../cluster/readings/notes/work-note.ts';
import {nodeFilterKeys} from './filters/node-filter-keys.ts';
import {chosenIndex} from './incident/chosen-finding.ts';
import {selectedFix} from './incident/selected-fix.ts';
import {hidden} from './keys/hint.ts';
import {type ScreenControls, type ScreenRecord, within} from './screen-record.ts';
import {rowKeys} from './state/selection.ts';

declare module './screen.ts' {
  interface ScreenStates {
    cluster: unknown;
    node: {node: string} & ScrollState;
  }
}

/** While a finding is selected, the footer shows only these keys. */
const findingLabels = new Map([
  ['open', 'explain'],
  ['remedy', 'start its action'],
  ['findings', 'nodes'],
  ['logs', 'logs'],
  ['events', 'events'],
  ['triage', 'triage'],
]);

/** The first screen: the table of nodes, the findings, the charts and the pane. */
export const clusterScreen: ScreenRecord<'cluster'> = {
  name: 'cluster',
  items: 'nodes',
  keys: [
    {
      id: 'open',
      keys: ['enter'],
      title: 'show details of the selected node or finding',
      short: 'node',
      isWordless: true,
      run(controls) {
        if (!controls.incident.findings.open()) showNode(controls);
      },
    },
    {
      id: 'bootstrap',
      keys: ['B'],
      title: 'create the cluster, as `pgaf bootstrap` does; shows the checks and the plan first',
      short: '',
      group: 'change',
      isWordless: true,
      run: ({prepared}) => prepared.open('bootstrap'),
    },
    {
      id: 'filter-nodes',
      keys: ['/', '&'],
      title: 'show only nodes whose name, host, state or problem matches (text, /regex/, !text)',
      short: '',
      run(controls) {
        controls.incident.findings.leave();
        nodeFilterKeys(controls, controls.move).edit();
      },
    },
    {
      id: 'all-nodes',
      keys: ['escape'],
      title: 'show all nodes again',
      short: '',
      run({incident, store, set, environment}) {
        if (incident.findings.leave()) return;
        if (store.getState().nodeFilter === undefined) environment.clusters?.overview();
        else set({nodeFilter: undefined}, true);
      },
    },
  ],
  press: (controls, _screen, event) => nodeFilterKeys(controls, controls.move).press(event),
  move(controls, _screen, by) {
    if (!controls.incident.findings.move(by)) moveInTable(controls, by);
  },
  select: (controls, _screen, row) => selectInTable(controls, row),
  offer(state, {id}) {
    if (state.assessment.verdict.isCreated === false) {
      if (unfinishedWork(state.snapshot) === undefined)
        return id === 'bootstrap' ? {label: 'create the cluster'} : hidden;
      return id === 'remedy' && selectedFix(state).finding !== undefined ? {label: 'continue'} : hidden;
    }
    if (chosenIndex(state) === undefined) return undefined;
    return id === 'remedy' && selectedFix(state).finding === undefined ? hidden : {label: findingLabels.get(id) ?? ''};
  },
};

/** All values of one node. */
export const nodeScreen: ScreenRecord<'node'> = {
  name: 'node',
  openedBy: [
    {
      id: 'node',
      keys: ['d'],
      title: 'show all values of the selected node, also those that do not fit in a narrow window',
      short: '',
      screens: ['cluster'],
      group: 'look',
      run: showNode,
    },
  ],
};

export function moveInTable({store, set, selectedServer}: ScreenControls, by: number): void {
  const names = rowKeys(store.getState());
  const at = Math.max(0, names.indexOf(selectedServer() ?? ''));
  set({selectedNode: names[within(names.length, at + by)]}, true);
}

export function selectInTable({set}: ScreenControls, row: string): void {
  set({selectedNode: row, chosenFinding: undefined}, true);
}

function showNode({selectedServer, show}: ScreenControls): void {
  const node = selectedServer();
  if (node !== undefined) show({name: 'node', node, scroll: 0});
}
