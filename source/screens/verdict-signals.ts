import type {Level} from '../cluster/assessment.ts';
import type {ConsoleState, ConsoleStore} from '../console/store.ts';
import type {TerminalScreen} from '../terminal/screen.ts';

/**
 * Shows the verdict to a person who looks elsewhere: the title of the window has it, and the bell rings when its level changes. Returns what
 * ends it.
 */
export function signalVerdict(
  store: ConsoleStore,
  screen: Pick<TerminalScreen, 'ring' | 'setTitle'>,
  {bell = false, windowTitle = false}: {bell?: boolean | undefined; windowTitle?: boolean | undefined},
): () => void {
  let known: Level | undefined;
  const look = (state: ConsoleState) => {
    const {level} = state.assessment.verdict;
    if (windowTitle) screen.setTitle(titleOf(state));
    // The first thing that is known is no change.
    if (bell && known !== undefined && known !== level) screen.ring();
    if (known !== undefined || level !== 'unknown') known = level;
  };
  look(store.getState());
  const unsubscribe = store.subscribe((state, before) => {
    if (state.assessment !== before.assessment) look(state);
  });
  return () => {
    unsubscribe();
    // A verdict that nobody follows any more would soon be wrong.
    if (windowTitle) screen.setTitle('pgaf');
  };
}

/** The level first: a tab shows no more than the beginning. */
function titleOf({assessment, snapshot}: ConsoleState): string {
  const {level, isCreated} = assessment.verdict;
  const {name, formation} = snapshot.cluster;
  return `${isCreated === false ? 'NEW' : level.toUpperCase()} ${name}${formation === 'default' ? '' : `/${formation}`}`;
}
