import {problemLine} from '../../cluster/problem.ts';
import {shownNodes} from '../filters/node-filter.ts';
import type {PromptAnswer} from '../prompt/prompt.ts';
import type {ConsoleState, ConsoleStore, Notice, Screen} from '../store.ts';

/** The way through the screens, and what is said at the bottom of them. */
export type Navigation = {
  screen(): Screen;
  show(next: Screen): void;
  /** Shows another screen in place of this one. */
  replace(next: Screen): void;
  /** To the screen before; nothing on the first one. */
  back(): void;
  /** The node that the keys are about. */
  selected(): string | undefined;
  notify(text: string, tone: Notice['tone'], more?: Pick<Notice, 'stays'>): void;
  /** Shows a page of text, in place of one that shows. */
  showPage(page: {title: string; lines: readonly string[]}): void;
  /** Shows what came of a command: a page, a line, or what went wrong. */
  answered(answer: PromptAnswer): void;
};

export type NavigationOptions = {
  store: ConsoleStore;
  set(more: Partial<ConsoleState>, urgent: boolean): void;
  now(): number;
  /** Ends the log that shows; returns the state without it. */
  closeLog(): Partial<ConsoleState>;
};

export function navigation({store, set, now, closeLog}: NavigationOptions): Navigation {
  const screen = (): Screen => store.getState().screens.at(-1) ?? {name: 'cluster'};
  const show = (next: Screen) => set({screens: [...store.getState().screens, next]}, true);
  const replace = (next: Screen) => set({screens: [...store.getState().screens.slice(0, -1), next]}, true);
  const notify: Navigation['notify'] = (text, tone, more) => set({notice: {text, tone, at: now(), ...more}}, true);

  function showPage(page: {title: string; lines: readonly string[]}): void {
    const next: Screen = {name: 'page', ...page, scroll: 0};
    if (screen().name === 'page') replace(next);
    else show(next);
  }

  return {
    ...{screen, show, replace, notify, showPage},
    back() {
      const {screens} = store.getState();
      if (screens.length > 1)
        set({screens: screens.slice(0, -1), ...(screen().name === 'log' ? closeLog() : {})}, true);
    },
    selected() {
      const top = screen();
      const state = store.getState();
      return top.name === 'node' ? top.node : (state.selectedNode ?? shownNodes(state)[0]?.name);
    },
    answered(answer) {
      if (!answer.ok) {
        notify(problemLine(answer.problem), 'warning');
        return;
      }
      const {text = '', page} = answer.value;
      if (page !== undefined) showPage(page);
      if (text !== '') notify(text, 'info');
    },
  };
}
