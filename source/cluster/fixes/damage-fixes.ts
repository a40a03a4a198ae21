import {fewNames} from '../../text/words.ts';
import type {NodeEvidence} from '../analysis/evidence.ts';
import {canBePromoted, isReadyStandby} from '../analysis/failover/fault-tolerance.ts';
import type {Group, GroupNode} from '../analysis/group.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import {dropIfLost} from './drop-fix.ts';
import {
  type ActionFixStep,
  advice,
  asConditional,
  type Fix,
  type FixStep,
  fixAction,
  pgafCommand,
  stepsOfFix,
} from './fix.ts';

const firstStep = {isFirstStep: true} as const;

/** The next step for a node with damaged files. A standby gets a new copy. The primary first hands over to a standby whose files are sound. */
export function damageFix(node: NodeEvidence, group: Group): Fix {
  const reclone = fixAction('reclone', node.name);
  if (node.name === group.primary?.name) return leavePrimary(group, asConditional(reclone));
  const standbys = standbysIn(group);
  const others = [...standbys, ...group.strangers].filter(({name}) => name !== node.name);
  const isLast = standbys.some(each => each.name === node.name && isReadyStandby(each)) && !others.some(isReadyStandby);
  if (others.some(isReadyStandby) || (others.length === 0 && !isLast))
    return advice`Copy its data from the primary again: ${reclone}`;
  return others.length > 0
    ? advice`Bring ${namesOf(others)} back first, so that a standby is left. Then: ${asConditional(reclone)}`
    : advice`It is the only standby, so nothing can take over while it gets a new copy: ${asConditional(fixAction('reclone', node.name, {isForced: true}))}`;
}

/** Returns a function that keeps a fix from copying a damaged primary, because that copy would fail. */
export function withoutDamagedSource(situations: readonly GroupSituation[]): (fix: Fix) => Fix {
  const groups = situations.flatMap(({group}) => (group.primary?.damage === undefined ? [] : group));
  return fix => {
    for (const group of groups) {
      const others = [...group.nodes, ...group.strangers].filter(node => node !== group.primary);
      const move = stepsOfFix(fix).find(each => mayCopy(each) && others.some(({name}) => name === each.node));
      if (move === undefined || !mayCopy(move)) continue;
      const first = leavePrimary(group, asConditional(fix), move.node);
      // A node that still has its data rejoins without a copy, and may be the sound one.
      if (move.action === 'rejoin' && stepsOfFix(first).length === 0) return fix;
      const whole = advice`The primary ${group.primary?.name ?? ''} is damaged, so a copy of it would fail. ${first}`;
      return move.use === 'now' ? whole : asConditional(whole);
    }
    return fix;
  };
}

/** Returns a function that keeps a fix from moving a sound primary to a standby with damaged files. */
export function withoutDamagedSuccessor(situations: readonly GroupSituation[]): (fix: Fix) => Fix {
  const [{group} = {group: undefined}, other] = situations;
  const candidates = group === undefined || other !== undefined ? [] : standbysIn(group).filter(canBePromoted);
  const isBlocked = candidates.length > 0 && candidates.every(({damage}) => damage !== undefined);
  return fix =>
    isBlocked && stepsOfFix(fix).some(move => move.kind === 'action' && move.action === 'switchover')
      ? advice`${asConditional(fix)}. First reclone ${namesOf(candidates, ' or ')}: a switchover needs a standby with sound files`
      : fix;
}

function mayCopy(move: FixStep): move is FixStep & ActionFixStep {
  return move.kind === 'action' && ['reclone', 'rejoin', 'replace-node'].includes(move.action);
}

/** `uncopied` is a node that cannot come back without a copy. An election would wait for it. */
function leavePrimary(group: Group, then: Fix, uncopied?: string): Fix {
  const standbys = standbysIn(group);
  const needsCopy = (node: GroupNode) =>
    node.copyError !== undefined || (node.name === uncopied && !isReadyStandby(node));
  const sound = [...standbys, ...group.strangers].filter(node => node.damage === undefined && !needsCopy(node));
  const ready = sound.filter(isReadyStandby);
  const [successor] = ready;
  if (sound.length === 0)
    return advice`No standby has sound files. Keep all files as they are, and see whether a backup is sound: ${pgafCommand('backup', 'try')}`;
  if (successor === undefined)
    return `Bring ${namesOf(sound)} back first: a standby has files of its own, and can then take over`;
  if (!ready.some(canBePromoted))
    return advice`Allow ${successor.name} to take over, because no damage is known there: ${fixAction('set-priority', successor.name, {value: 50, ...firstStep})}`;
  const missing = standbys.filter(node => node.row?.replicationQuorum === true && !isReadyStandby(node));
  const hopeless = missing.find(needsCopy);
  const switchover = fixAction('switchover', undefined, firstStep);
  const drop = hopeless && dropIfLost(hopeless, firstStep);
  if (hopeless !== undefined && drop !== undefined)
    return advice`A switchover would wait for ${hopeless.name}, so take that out first: ${drop}. Then: ${asConditional(switchover)}`;
  const awaited = missing.filter(node => node !== hopeless);
  if (awaited.length > 0) return advice`Bring ${namesOf(awaited)} back first. Then: ${asConditional(switchover)}`;
  if (hopeless !== undefined)
    return advice`A switchover would wait for ${hopeless.name}. Its reclone moves the primary before it copies: ${fixAction('reclone', hopeless.name, firstStep)}`;
  return advice`Move the primary to ${namesOf(ready.filter(canBePromoted), ' or ')}, where no damage is known: ${switchover}. After that: ${then}`;
}

function standbysIn({nodes, primary}: Group): readonly GroupNode[] {
  return nodes.filter(node => node !== primary && node.row?.assignedState !== 'dropped');
}

function namesOf(nodes: readonly GroupNode[], between?: string): string {
  const names = nodes.map(({name}) => name);
  return between === undefined ? fewNames(names) : names.join(between);
}
