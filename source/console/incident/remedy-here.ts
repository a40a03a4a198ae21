import {situationOf} from '../../actions/context.ts';
import type {Finding} from '../../cluster/assessment.ts';
import {type Offer, remedyOffer} from '../../triage/remedy-action.ts';
import type {ConsoleState} from '../store.ts';
import {chosenIndex, shownFinding} from './chosen-finding.ts';

type Here = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now' | 'kinds' | 'screens' | 'chosenFinding'>;

/** The finding on the screen, or the one that is chosen among the others. undefined: the keys are about none. */
export function findingHere(state: Omit<Here, 'kinds'>): {finding: Finding; isOver: boolean} | undefined {
  const screen = state.screens.at(-1);
  if (screen?.name === 'finding') return shownFinding(state.assessment, screen);
  const index = screen?.name === 'cluster' ? chosenIndex(state) : undefined;
  const finding = index === undefined ? undefined : state.assessment.findings[index];
  return finding === undefined ? undefined : {finding, isOver: false};
}

/** What `!` starts on this screen: the action of the finding here, else of the worst finding that names one. */
export function remedyHere(state: Here): Offer {
  const here = findingHere(state);
  if (here?.isOver === true) return {reason: 'this finding no longer holds: there is nothing to do'};
  return remedyOffer(situationOf(state), state.kinds, here === undefined ? undefined : [here.finding]);
}
