import {formatTime} from '../../text/time-text.ts';
import {machineZone} from '../../text/zone.ts';
import {comparisonLines} from '../../undo/copy/copy-text.ts';
import type {UndoCopy} from '../../undo/copy/open-copy.ts';
import {type LossEntry, type LossList, routineLast} from '../../undo/loss.ts';
import {partLines} from '../../undo/part-text.ts';
import {type LossPart, type LossSelection, partsOf, toggled, wholeLine} from '../../undo/parts.ts';
import type {UndoChoice} from '../../undo/revert/choices.ts';
import type {UndoTarget} from '../../undo/undo-target.ts';
import {weights} from '../keys/hint.ts';
import {type ScreenByName, screensWithNode, topScreen} from '../screen.ts';
import {type ScreenControls, type ScreenKey, type ScreenRecord, within} from '../screen-record.ts';
import type {ConsoleState} from '../store.ts';
import {type Pending, resultOf, statusOf} from './pending.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    undo: {list: Pending<LossList>; row: number};
    'undo-copy': {listed: LossList; moment: UndoTarget; copy: Pending<UndoCopy>} & ScrollState;
    'undo-parts': {listed: LossList; selection: LossSelection; parts: readonly LossPart[]; row: number};
  }
}

function lossesOn({list}: ScreenByName<'undo'>): readonly LossEntry[] {
  return routineLast(resultOf(list)?.losses ?? []);
}

/** The footer shows a key of these screens as disabled until there is something to choose. */
function offer(label: string): NonNullable<ScreenKey<'undo'>['offer']> {
  return (state: ConsoleState) => {
    const top = topScreen(state);
    const isReady = top.name === 'undo' ? lossesOn(top).length > 0 : top.name === 'undo-copy' && 'value' in top.copy;
    return {label, disabled: !isReady, weight: weights.selection};
  };
}

/** What has destroyed data since the oldest backup that the WAL reaches. */
export const undoScreen: ScreenRecord<'undo'> = {
  name: 'undo',
  openedBy: [
    {
      id: 'undo',
      keys: ['U'],
      title: 'Undo: restore what a DROP or a DELETE destroyed; shows a list first',
      short: '',
      screens: [...screensWithNode, 'safety'],
      group: 'change',
      run: ({undo}) => undo.open(),
    },
  ],
  keys: [
    {
      isWordless: true,
      id: 'undo:look',
      keys: ['enter'],
      title: 'start a copy of the data from just before this line; changes nothing',
      short: 'look at the data before it',
      offer: offer('look at the data before it'),
      run({undo}, screen) {
        const [listed, loss] = [resultOf(screen.list), lossesOn(screen)[screen.row]];
        if (listed !== undefined && loss !== undefined) undo.look(listed, wholeLine(loss));
      },
    },
    {
      id: 'undo:leftovers',
      keys: ['X'],
      title: 'drop the schemas in which earlier undos have kept rows; a dialog asks first',
      short: 'drop leftovers',
      group: 'change',
      async run({undo, actions, answered, screen}) {
        const action = await undo.leftovers();
        if (action === undefined || screen().name !== 'undo') return;
        if (action.ok) actions.start(action.value);
        else answered(action);
      },
    },
  ],
  move: ({replace}, screen, by) => replace({...screen, row: within(lossesOn(screen).length, screen.row + by)}),
  select({replace}, screen, key) {
    const row = lossesOn(screen).findIndex(({transaction}) => `${transaction}` === key);
    if (row !== -1) replace({...screen, row});
  },
};

function copyKey(
  id: string,
  key: string,
  short: string,
  title: string,
  use: (controls: ScreenControls, copy: UndoCopy) => void,
): ScreenKey<'undo-copy'> {
  const run: ScreenKey<'undo-copy'>['run'] = (controls, {copy}) =>
    'value' in copy ? use(controls, copy.value) : undefined;
  return {isWordless: true, id: `undo:${id}`, keys: [key], title, short, offer: offer(short), run};
}

const revertAccident = (choice: UndoChoice) => (controls: ScreenControls, copy: UndoCopy) =>
  controls.actions.start(copy.action(choice));

/** The copy beside the cluster, before anything changes. */
export const undoCopyScreen: ScreenRecord<'undo-copy'> = {
  name: 'undo-copy',
  keys: [
    {
      ...copyKey(
        'bring-back',
        'U',
        'restore it',
        'change the accident back as shown; a dialog asks first',
        revertAccident('usual'),
      ),
      group: 'change',
    },
    {
      ...copyKey(
        'new-name',
        'N',
        'new name',
        'create the tables as they were, under new names; a dialog asks first',
        revertAccident('new name'),
      ),
      group: 'change',
    },
    {
      ...copyKey(
        'new-database',
        'W',
        'whole database',
        'create the whole database as it was, under a new name; a dialog asks first',
        revertAccident('new database'),
      ),
      group: 'change',
    },
    {
      isWordless: true,
      id: 'undo:parts',
      keys: ['space'],
      title: 'choose the commits: leave a part of the line out, or add a line beside it',
      short: '',
      run({show}, {listed, moment: {selection, parts}}) {
        if (selection !== undefined) show({name: 'undo-parts', listed, selection, parts, row: 0});
      },
    },
    copyKey('psql', 'p', 'psql', 'open psql on the copy', ({execs}, {psql}) => execs.openIn(psql.place, psql.program)),
  ],
  page({now}, {moment, copy: coming}) {
    const title = `Undo: ${moment.database}`;
    const when = [
      `Just before ${formatTime(moment.at, now, machineZone)}`,
      '',
      ...partLines(moment.parts, 'This is a guess. Press space to choose other commits.', true),
    ];
    const copy = resultOf(coming);
    if (copy === undefined) return {title, lines: [...when, statusOf(coming), '', 'Nothing in the cluster changes.']};
    const place = `This is a copy in a temporary container on ${copy.psql.place.host}. Nothing has changed yet.`;
    return {title, lines: [...when, ...comparisonLines(copy), '', place]};
  },
};

/** Which commits are the accident. */
export const undoPartsScreen: ScreenRecord<'undo-parts'> = {
  name: 'undo-parts',
  keys: [
    {
      isWordless: true,
      id: 'undo:toggle',
      keys: ['space'],
      title: 'switch between reverting these commits and keeping them',
      short: 'undo or keep',
      offer: () => ({label: 'undo or keep', weight: weights.selection}),
      run({replace}, screen) {
        const part = screen.parts[screen.row];
        if (part === undefined) return;
        const selection = toggled(screen.selection, part);
        const parts = partsOf(screen.listed, selection);
        replace({
          ...screen,
          selection,
          parts,
          row: within(
            parts.length,
            parts.findIndex(({lsn}) => lsn === part.lsn),
          ),
        });
      },
    },
    {
      isWordless: true,
      id: 'undo:compare',
      keys: ['enter'],
      title: 'start a copy of the data from just before the chosen commits; changes nothing',
      short: 'show the difference',
      offer: () => ({label: 'show the difference', weight: weights.selection}),
      run: ({undo}, {listed, selection}) => undo.look(listed, selection),
    },
  ],
  move: ({replace}, screen, by) => replace({...screen, row: within(screen.parts.length, screen.row + by)}),
  select({replace}, screen, key) {
    const row = screen.parts.findIndex(({transaction}) => `${transaction}` === key);
    if (row !== -1) replace({...screen, row});
  },
};
