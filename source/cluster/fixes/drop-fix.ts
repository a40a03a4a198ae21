import type {NodeEvidence} from '../analysis/evidence.ts';
import {current} from '../sample.ts';
import type {ActionFixStep, FixStep} from './fix.ts';

/**
 * The only way in which a fix can name a drop. Undefined while the VM of the node answers: the node can then be started or copied again, and may have
 * commits that no other node has.
 */
export function dropIfLost(
  {name, host, gone}: NodeEvidence,
  more: Pick<ActionFixStep, 'options' | 'isForced' | 'isFirstStep'>,
): FixStep | undefined {
  if (gone === null && current(host?.link) !== undefined) return undefined;
  return {kind: 'action', action: 'drop', node: name, ...more, use: more.isFirstStep ? 'now' : 'case'};
}
