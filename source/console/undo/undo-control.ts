import type {Action, StepTools} from '../../actions/action.ts';
import {followTransfer} from '../../actions/run/transfer.ts';
import {bad, errorText, type Outcome} from '../../outcome/outcome.ts';
import type {LossList} from '../../undo/loss.ts';
import type {Undo} from '../../undo/open-undo.ts';
import type {LossSelection} from '../../undo/parts.ts';
import {targetOfLine} from '../../undo/undo-target.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {Screen} from '../screen.ts';
import type {ConsoleState} from '../store.ts';
import type {Pending} from './pending.ts';

/** Runs the steps of an undo for its screens. The connections end when the user leaves the list, and the copy when they leave its page. */
export type UndoControl = {
  open(): void;
  look(listed: LossList, selection: LossSelection): void;
  leftovers(): Promise<Outcome<Action>> | undefined;
  close(): Promise<unknown>;
};

type Name = 'undo' | 'undo-copy';

export function controlUndo({store, set, show, notify, environment, ask, now}: ConsoleContext): UndoControl {
  const leaving = new Map<Name, AbortController>();
  let opened: Promise<Undo> | undefined;
  let closed: Promise<unknown> = Promise.resolve();

  const isActing = ({action}: ConsoleState) => action?.action.kind.id === 'undo' && action.phase === 'running';

  function leave(name: Name): void {
    leaving.get(name)?.abort();
    leaving.delete(name);
    if (name !== 'undo' || opened === undefined) return;
    // A part that could not be loaded has nothing to close.
    closed = Promise.allSettled([closed, opened.then(undo => undo.close())]);
    opened = undefined;
  }

  const unsubscribe = store.subscribe(state => {
    if (leaving.size === 0) return;
    const others = state.screens.filter(({name}) => !name.startsWith('undo'));
    // The action uses up the copy, so its screen leads back to the cluster.
    if (isActing(state) && others.length < state.screens.length) set({screens: others}, true);
    for (const name of ['undo-copy', 'undo'] as const)
      if (!isActing(state) && !state.screens.some(screen => screen.name === name)) leave(name);
  });

  async function follow<T>(
    name: Name,
    step: (undo: Undo, tools: StepTools) => Promise<Outcome<T>> | undefined,
    shown: (screen: Screen, coming: Pending<T>) => Screen,
  ): Promise<void> {
    const own = new AbortController();
    leaving.set(name, own);
    const update = (coming: Pending<T> | undefined) => {
      if (coming !== undefined && !own.signal.aborted)
        set({screens: store.getState().screens.map(screen => shown(screen, coming))}, true);
    };
    const noteOf = followTransfer(now);
    const tools: StepTools = {
      signal: own.signal,
      note: note => update({note}),
      transferred(transfer) {
        const note = noteOf(transfer)?.text;
        if (note !== undefined) update({note});
      },
    };
    const outcome = opened?.then(undo => step(undo, tools));
    update(await outcome?.catch((error: unknown) => bad('internal', `an error in pgaf: ${errorText(error)}`)));
  }

  return {
    open() {
      if (environment.undo === undefined) return notify('undo needs a real cluster', 'warning');
      if (isActing(store.getState())) return show({name: 'action'});
      show({name: 'undo', list: {note: 'reading the WAL'}, row: 0});
      opened = environment.undo(ask);
      void follow(
        'undo',
        (undo, tools) => undo.list(tools),
        (screen, list) => (screen.name === 'undo' ? {...screen, list} : screen),
      );
    },
    look(listed, selection) {
      const moment = targetOfLine(listed, selection);
      if (!moment.ok) return notify(moment.problem.message, 'warning');
      // Other commits need other copies.
      set({screens: store.getState().screens.filter(({name}) => !name.startsWith('undo-'))}, true);
      show({
        name: 'undo-copy',
        listed,
        moment: moment.value,
        copy: {note: 'starting a temporary container'},
        scroll: 0,
      });
      void follow(
        'undo-copy',
        (undo, tools) => undo.copy(moment.value, tools),
        (screen, copy) => (screen.name === 'undo-copy' ? {...screen, copy} : screen),
      );
    },
    leftovers: () => opened?.then(undo => undo.leftovers(leaving.get('undo')?.signal ?? AbortSignal.abort())),
    close() {
      unsubscribe();
      leave('undo-copy');
      leave('undo');
      return closed;
    },
  };
}
