import type {Action} from '../../actions/action.ts';
import type {Finding} from '../../cluster/assessment.ts';
import type {ConsoleContext} from '../console-context.ts';
import {chosenIndex, findingKeys} from './chosen-finding.ts';
import {findingHere, remedyHere} from './remedy-here.ts';

/** How a person goes through the findings and acts on them. */
export type FindingKeys = {
  /** From the nodes to the findings, and back. */
  toggle(): void;
  /** Gives the keys back to the nodes; false: they had them. */
  leave(): boolean;
  /** Chooses another finding; false: the keys are about the nodes. */
  move(by: number): boolean;
  /** Shows all about the chosen finding; false: there is none. */
  open(): boolean;
  /** When the finding that is chosen or on the screen began, by the cluster's clock. undefined: there is none. */
  moment(): number | undefined;
  /** Opens the dialog of the action that the finding names; without one, that of the first finding that names one. */
  remedy(): void;
};

export function findingScreenKeys(
  {store, set, show, notify}: ConsoleContext,
  start: (action: Action) => void,
  beganAt: (finding: Finding) => number,
): FindingKeys {
  function choose(index: number): void {
    const {findings, nodes} = store.getState().assessment;
    const finding = findings[index];
    const key = findingKeys(findings)[index];
    if (finding === undefined || key === undefined) return;
    // The keys for a node are then about the one that is in trouble.
    const isKnown = nodes.some(({name}) => name === finding.node);
    const selectedNode = isKnown && finding.node !== null ? {selectedNode: finding.node} : {};
    set({chosenFinding: {key, index}, ...selectedNode}, true);
  }

  function leave(): boolean {
    const isChosen = chosenIndex(store.getState()) !== undefined;
    if (isChosen) set({chosenFinding: undefined}, true);
    return isChosen;
  }

  return {
    toggle() {
      if (leave()) return;
      if (store.getState().assessment.findings.length === 0) notify('there are no findings', 'info');
      else choose(0);
    },
    leave,
    move(by) {
      const state = store.getState();
      const index = chosenIndex(state);
      if (index === undefined) return false;
      choose(Math.max(0, Math.min(state.assessment.findings.length - 1, index + by)));
      return true;
    },
    open() {
      const {assessment} = store.getState();
      const index = chosenIndex(store.getState());
      const finding = index === undefined ? undefined : assessment.findings[index];
      if (finding === undefined || index === undefined) return false;
      const key = findingKeys(assessment.findings)[index] ?? '';
      show({name: 'finding', key, finding, beganAt: beganAt(finding), scroll: 0});
      return true;
    },
    moment() {
      const screen = store.getState().screens.at(-1);
      if (screen?.name === 'finding') return screen.beganAt;
      const here = findingHere(store.getState());
      return here === undefined ? undefined : beganAt(here.finding);
    },
    remedy() {
      const offer = remedyHere(store.getState());
      if (offer.action === undefined) notify(offer.reason, 'info');
      else start(offer.action);
    },
  };
}
