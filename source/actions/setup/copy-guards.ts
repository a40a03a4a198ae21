import type {NodeDamage} from '../../cluster/assessment.ts';
import {isOnVolume} from '../../cluster/setup/follow-flaws.ts';
import type {Check, Situation} from '../action.ts';
import {check} from '../checks/check.ts';
import {damageOfNode, monitorOf, nodeIn, primaryOf, type ServerLocation} from '../checks/cluster-facts.ts';
import {flawChecks, setupsIn} from './setup-guards.ts';

/** The tablespace folders that a new copy of the primary fills, in addition to PGDATA. */
export function tablespacesFor(situation: Situation, place: ServerLocation): readonly string[] {
  const {setups} = setupsIn(situation);
  const [own, primary] = namesFor(situation, place);
  return (setups.get(primary) ?? setups.get(own))?.tablespaces ?? [];
}

/** Checks that a new copy of the primary would work: the node needs the replication login, and gets the primary's configuration files. */
export function copyGuards(situation: Situation, place: ServerLocation): readonly Check[] {
  const [own, primary] = namesFor(situation, place);
  const flaws = setupsIn(situation).flaws.filter(
    ({name, kind}) => (name === own && kind === 'login') || (name === primary && kind === 'start'),
  );
  const title = `a copy of ${primary} would start`;
  return [
    ...flawChecks(situation, 'setup-copy', title, flaws, 'fail'),
    ...(flaws.length === 0 && setupsIn(situation).setups.has(primary)
      ? [check('setup-copy', true, title, 'its files were checked')]
      : []),
    ...tablespacesAreKept(place, tablespacesFor(situation, place)),
  ];
}

export function primaryCanBeCopied(situation: Situation, place?: ServerLocation): readonly Check[] {
  const [, primary] = namesFor(situation, place);
  return sourceIsUndamaged(primary, damageOfNode(situation, primary));
}

/** pg_basebackup fails on a wrong checksum. Without checksums, it would copy the damage. */
export function sourceIsUndamaged(primary: string, damage: NodeDamage | undefined): readonly Check[] {
  if (damage === undefined) return [];
  return [
    check('source', false, 'no damage is known on the primary', damage.reason, {
      fault: `the primary ${primary} is damaged, so a copy of it would fail: ${damage.reason}`,
      remedy: 'first move the primary to a sound node: `pgaf repair damaged-node`',
    }),
  ];
}

/** Checks that a node's tablespaces are on volumes, because a recreated container keeps only its volumes. */
export function survivesRecreation(situation: Situation, place: ServerLocation): readonly Check[] {
  const [own] = namesFor(situation, place);
  return tablespacesAreKept(place, setupsIn(situation).setups.get(own)?.tablespaces ?? []);
}

function tablespacesAreKept({container, inspected}: ServerLocation, folders: readonly string[]): readonly Check[] {
  const outside = folders.filter(folder => isOnVolume({container: inspected}, folder) === false).join(', ');
  if (outside === '') return [];
  const wrong = {
    fault: `the tablespace in ${outside} is not on a volume of ${container}: it is deleted with the container`,
    remedy: 'move its tables to another tablespace, and drop it',
  };
  return [
    {...check(`setup-volume-${container}`, false, 'every tablespace is on a volume', outside, wrong), absolute: true},
  ];
}

function namesFor(situation: Situation, place: ServerLocation | undefined): readonly [own: string, primary: string] {
  const [reading, node] = [monitorOf(situation), place && nodeIn(situation, place)];
  return [node?.name ?? '', (reading && primaryOf(reading, node?.group))?.name ?? ''];
}
