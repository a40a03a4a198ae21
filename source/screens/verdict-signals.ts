import type {Level} from '../cluster/assessment.ts';
import type {ConsoleState, ConsoleStore} from '../console/store.ts';
import type {TerminalScreen} from '../terminal/screen.ts';

/**
 * Signals the verdict to a user who is in another window: puts it in the window's title, and rings the bell when its level changes. Returns a function
 * that stops the signals.
 */
export function signalVerdict(
  store: ConsoleStore,
  screen: Pick<TerminalScreen, 'ring' | 'setTitle'>,
  {bell = false, windowTitle = false}: {bell?: boolean | undefined; windowTitle?: boolean | undefined},
): () => void {
  let known: Level | undefined;
  const update = (state: ConsoleState) => {
    const {level} = state.assessment.verdict;
    if (windowTitle) screen.setTitle(titleOf(state));
    // The first known level does not count as a change.
    if (bell && known !== undefined && known !== level) screen.ring();
    if (known !== undefined || level !== 'unknown') known = level;
  };
  update(store.getState());
  const unsubscribe = store.subscribe((state, before) => {
    if (state.assessment !== before.assessment) update(state);
  });
  return () => {
    unsubscribe();
    // Remove the verdict from the title, because it would no longer be updated.
    if (windowTitle) screen.setTitle('pgaf');
  };
}

/** The window's title. The level comes first, because a tab shows only the beginning. */
function titleOf({assessment, snapshot}: ConsoleState): string {
  const {level, isCreated} = assessment.verdict;
  const {name, formation} = snapshot.cluster;
  return `${isCreated === false ? 'NEW' : level.toUpperCase()} ${name}${formation === 'default' ? '' : `/${formation}`}`;
}
