import type {Finding} from '../cluster/assessment.ts';
import type {Scope, Server} from '../cluster/sessions/servers.ts';
import type {View} from '../cluster/sessions/session-rows.ts';
import type {TypedFilter} from './filters/line-filter.ts';
import type {PaneTab} from './pane/pane-choice.ts';
import type {Anchor} from './state/reading-position.ts';

/** The scroll position of a screen, and the item that the user is reading. */
export type Scrolled = {scroll: number; anchor?: Anchor | undefined};

/** How far a dialog is scrolled, and whether its passed checks and its commands are open. */
type DialogPlace = {scroll?: number; hasDetails?: boolean};

type Filtered = {filter?: TypedFilter | undefined};

/** A screen and its own state, such as scroll position and filter. `screens/app.tsx` maps each screen to its component. */
export type Screen =
  | ({name: 'clusters'} & Filtered)
  | {name: 'cluster'}
  | ({name: 'node'; node: string} & Scrolled)
  /** The screen of one finding. It keeps the finding as it was when opened, and the time it began by the cluster's clock. */
  | ({name: 'finding'; key: string; finding: Finding; beganAt: number} & Scrolled)
  | {name: 'log'}
  /** The screen of an action. `tab` is the tab of the pane that the user has opened beside its progress. `preparing` says what its command does before the action is known. */
  | ({name: 'action'; tab?: PaneTab; preparing?: readonly string[]} & DialogPlace)
  /** The events screen. It shows the summarized story, or with `isSingle` the monitor's individual events. */
  | ({name: 'events'; isSingle?: boolean} & Scrolled & Filtered)
  /** The curves in the whole window. `span` indexes `curveSpans`. */
  | {name: 'curves'; span: number}
  | ({name: 'triage'} & Scrolled)
  /** The sessions screen. `order` indexes the sort orders of the view. `selected` also keeps its row index, in case the session ends. */
  | ({
      name: 'sessions';
      view: View;
      scope: Scope;
      order: number;
      selected?: {key: string; index: number} | undefined;
      paused?: readonly Server[] | undefined;
    } & Filtered)
  | ({name: 'help'} & Scrolled & Filtered)
  /** A page of plain text, shown as the result of a prompt command. */
  | ({name: 'page'; title: string; lines: readonly string[]} & Scrolled);

export type ScreenName = Screen['name'];
export type ScreenNamed<Name extends ScreenName> = Extract<Screen, {name: Name}>;

/** Every screen of a console. The general keys work on these. */
export const everywhere: readonly ScreenName[] = [
  ...(['cluster', 'node', 'finding', 'log', 'action'] as const),
  ...(['events', 'triage', 'sessions', 'curves', 'help', 'page'] as const),
];
/** The screens on which the navigation keys work. Dialogs are left out, because they consume all keys. */
export const lists: readonly ScreenName[] = everywhere.filter(name => name !== 'action');
/** The screens on which a node is selected. */
export const withNode: readonly ScreenName[] = ['cluster', 'node'];

/** The screen that is currently visible. */
export function topScreen({screens}: {screens: readonly Screen[]}): Screen {
  return screens.at(-1) ?? {name: 'cluster'};
}

/** The visible screen, if it is the dialog of an action. */
export function dialogScreen(state: {screens: readonly Screen[]}): ScreenNamed<'action'> | undefined {
  const top = topScreen(state);
  return top.name === 'action' ? top : undefined;
}

/** Whether two screens show the same thing, regardless of their scroll positions. */
export function isSameScreen(one: Screen | undefined, other: Screen | undefined): boolean {
  if (one?.name === 'node' && other?.name === 'node') return one.node === other.node;
  if (one?.name === 'finding' && other?.name === 'finding') return one.key === other.key;
  if (one?.name === 'page' && other?.name === 'page') return one.lines === other.lines;
  return one?.name === other?.name;
}
