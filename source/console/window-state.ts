import type {TypedFilter} from './filters/line-filter.ts';
import type {Binding} from './keys/binding.ts';
import type {PromptState} from './prompt/prompt.ts';
import {type Screen, topScreen} from './screen.ts';
import type {Question} from './sessions/question.ts';

/** What a console and the list of clusters both have. The prompt, the notices, the footer and the help read only this. */
export type WindowState = {
  /** This machine's clock in ms; moves once a second at least. */
  now: number;
  /** The way from the first screen to the one that shows; never empty. */
  screens: readonly Screen[];
  /** Only nodes that fit are in the table; undefined: all are. */
  nodeFilter: TypedFilter | undefined;
  /** Asked by the SSH edge: shown above everything until it is answered. */
  question: Question | undefined;
  /** The line that is typed after `:`; undefined when none is. */
  prompt: PromptState | undefined;
  notice: Notice | undefined;
  /** The keys that work here; never changes. */
  bindings: readonly Binding[];
  /** Set when ctrl-c was pressed once. */
  quitAskedAt: number | undefined;
};

/** A line above the footer. It goes after some seconds, or with `stays` only when the person leaves the screen. */
export type Notice = {text: string; tone: 'info' | 'warning' | 'danger'; at: number; stays?: true};

export function newWindow(first: Screen, bindings: readonly Binding[], now: number): WindowState {
  return {
    ...{now, bindings, screens: [first], nodeFilter: undefined},
    ...{question: undefined, prompt: undefined, notice: undefined, quitAskedAt: undefined},
  };
}

/** The filter of the screen that shows, while it is being typed. */
export function editedFilter(state: WindowState): TypedFilter | undefined {
  const screen = topScreen(state);
  const filter = screen.name === 'cluster' ? state.nodeFilter : 'filter' in screen ? screen.filter : undefined;
  return filter?.editing === true ? filter : undefined;
}

/** A second ctrl-c within this time quits. */
export const quitAgainMs = 2000;
const noticeMs = 6000;

/** The changes that end a notice and the question of ctrl-c when their time is over. */
export function expired({notice, quitAskedAt}: WindowState, now: number): Partial<WindowState> {
  return {
    ...(notice !== undefined && notice.stays !== true && now - notice.at > noticeMs ? {notice: undefined} : {}),
    ...(quitAskedAt !== undefined && now - quitAskedAt > quitAgainMs ? {quitAskedAt: undefined} : {}),
  };
}
