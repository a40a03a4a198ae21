import type {Finding} from '../cluster/assessment.ts';
import type {Scope, Server} from '../cluster/sessions/servers.ts';
import type {View} from '../cluster/sessions/session-rows.ts';
import type {TypedFilter} from './filters/line-filter.ts';
import type {Anchor} from './state/reading-position.ts';

/** How far a screen is scrolled, and what is being read there. */
export type Scrolled = {scroll: number; anchor?: Anchor | undefined};

type Filtered = {filter?: TypedFilter | undefined};

/** A screen with what its keys have changed. `screens/app.tsx` has the component of each. */
export type Screen =
  | ({name: 'clusters'} & Filtered)
  | {name: 'cluster'}
  | ({name: 'node'; node: string} & Scrolled)
  /** One finding as it was when its screen was opened, and since when it holds, by the cluster's clock. */
  | ({name: 'finding'; key: string; finding: Finding; beganAt: number} & Scrolled)
  | {name: 'log'}
  | {name: 'action'}
  | {name: 'bootstrap'}
  /** The story of what has happened; `isSingle`: the monitor's events one by one. */
  | ({name: 'events'; isSingle?: boolean} & Scrolled & Filtered)
  | ({name: 'triage'} & Scrolled)
  /** `order` is an index into the orders of the view. `selected` has the last place of its row too, in case the row ends. */
  | ({
      name: 'sessions';
      view: View;
      scope: Scope;
      order: number;
      selected?: {key: string; index: number} | undefined;
      paused?: readonly Server[] | undefined;
    } & Filtered)
  | ({name: 'help'} & Scrolled & Filtered)
  /** A page of plain text, with which the prompt answers. */
  | ({name: 'page'; title: string; lines: readonly string[]} & Scrolled);

export type ScreenName = Screen['name'];
export type ScreenNamed<Name extends ScreenName> = Extract<Screen, {name: Name}>;

/** Every screen of a console. The general keys work on these. */
export const everywhere: readonly ScreenName[] = [
  ...(['cluster', 'node', 'finding', 'log', 'action'] as const),
  ...(['bootstrap', 'events', 'triage', 'sessions', 'help', 'page'] as const),
];
/** The screens in which a person moves about. A dialog has all keys to itself. */
export const lists: readonly ScreenName[] = everywhere.filter(name => name !== 'action' && name !== 'bootstrap');
/** The screens on which a node is selected. */
export const withNode: readonly ScreenName[] = ['cluster', 'node'];

/** The screen that shows. */
export function topScreen({screens}: {screens: readonly Screen[]}): Screen {
  return screens.at(-1) ?? {name: 'cluster'};
}

/** Whether two screens are the same one, wherever each is scrolled. */
export function isSameScreen(one: Screen | undefined, other: Screen | undefined): boolean {
  if (one?.name === 'node' && other?.name === 'node') return one.node === other.node;
  if (one?.name === 'finding' && other?.name === 'finding') return one.key === other.key;
  if (one?.name === 'page' && other?.name === 'page') return one.lines === other.lines;
  return one?.name === other?.name;
}
