import {hidden} from '../keys/hint.ts';
import {screensWithNode} from '../screen.ts';
import {opens, type ScreenRecord, taskKey, within} from '../screen-record.ts';
import {nodesRead, parameterRows, restartTask, shownParameters} from './parameter-rows.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    parameters: FilterState & {selected: string | undefined};
  }
}

/** PostgreSQL's parameters on every node. */
export const parametersScreen: ScreenRecord<'parameters'> = {
  name: 'parameters',
  items: 'parameters',
  openedBy: [
    {
      id: 'parameters',
      keys: ['o'],
      title: "show and change PostgreSQL's parameters",
      short: 'parameters',
      isRare: true,
      screens: [...screensWithNode, 'safety', 'databases'],
      group: 'look',
      run: opens({name: 'parameters', selected: undefined}),
    },
  ],
  keys: [
    {
      id: 'parameters:change',
      keys: ['enter'],
      title: 'ask for a new value of the parameter, and show the plan',
      short: 'change',
      run: ({startTask}) => startTask('parameters set'),
    },
    taskKey('parameters:reset', 'X', 'reset', 'reset the parameter', 'parameters reset'),
    {
      id: 'parameters:restart',
      keys: ['R'],
      title: 'restart the nodes in turn, for the values that wait; a dialog asks first',
      short: 'restart in turn',
      group: 'change',
      run({store, startTask, notify}) {
        const task = restartTask(parameterRows(nodesRead(store.getState())));
        if (task === undefined) notify('no parameter waits for a restart', 'info');
        else startTask(task);
      },
      offer: state => (restartTask(parameterRows(nodesRead(state))) === undefined ? hidden : undefined),
    },
  ],
  offer: (_state, {id}) => (/^(parameters:|filter-lines|retry)/.test(id) ? undefined : hidden),
  move({store, replace}, screen, by) {
    const {rows, row} = shownParameters(store.getState(), screen);
    replace({...screen, selected: row && rows[within(rows.length, rows.indexOf(row) + by)]?.name});
  },
  select: ({replace}, screen, selected) => replace({...screen, selected}),
};
