import type {ConsoleContext} from '../console-context.ts';
import type {ConsoleState} from '../store.ts';

/** Quits the console. While an action runs, it asks for confirmation first. */
export function leave({store, set}: ConsoleContext, left: () => void): void {
  const lines = whatRuns(store.getState());
  if (lines === undefined) {
    left();
    return;
  }
  const answer = (typed: string | undefined) => {
    set({question: undefined}, true);
    if (typed?.trim().toLowerCase() === 'yes') left();
  };
  set({question: {title: 'Quit?', lines, kind: 'choice', typed: '', answer}}, true);
}

/** A warning for a person who quits while something runs; undefined if nothing runs. */
export function whatRuns({action}: Pick<ConsoleState, 'action'>): readonly string[] | undefined {
  if (action?.phase !== 'running') return undefined;
  if (action.plan.isStepwise === true)
    return [
      `${action.action.title} is running. It stops when you quit, perhaps in the middle of a step.`,
      'You can start it again later.',
    ];
  return [
    `${action.action.title} is running. The step that has started will continue.`,
    'The remaining steps will not run, and you will not see the result.',
  ];
}

/**
 * The clusters whose open consoles run something that quitting would interrupt. The console `here` is left out, because it has already asked the user.
 * The result is empty after ctrl-c, because a second ctrl-c always quits.
 */
export function forgottenRuns(
  consoles: ReadonlyMap<string, Pick<ConsoleState, 'action' | 'quitAskedAt'>>,
  here?: string,
): readonly string[] {
  if (here !== undefined && consoles.get(here)?.quitAskedAt !== undefined) return [];
  return [...consoles].flatMap(([name, state]) => (name === here || whatRuns(state) === undefined ? [] : [name]));
}
