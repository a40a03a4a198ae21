import {readerOf} from '../../cluster/findings/slot-findings.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/snapshot.ts';
import type {Check, Situation} from '../action.ts';
import {candidatesOf, postgresOf} from './cluster-facts.ts';

/**
 * Warns of replication slots that a change of the primary leaves behind. pg_auto_failover copies only the slots of its own nodes. Any other slot stays
 * on the old primary, and its consumer stops or silently misses changes. A slot that the candidates have too, synchronized or created by hand, is safe.
 */
export function slotsLeftBehind(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
): readonly Check[] {
  const candidates = candidatesOf(reading, primary).map(node => postgresOf(situation, node.name));
  const slots = (postgresOf(situation, primary?.name)?.slots ?? []).filter(
    ({nodeId, name}) =>
      nodeId === undefined &&
      !name.startsWith('pg_basebackup_') &&
      !(candidates.length > 0 && candidates.every(postgres => postgres?.slots.some(each => each.name === name))),
  );
  return slots.map(slot => ({
    id: `slot-${slot.name}`,
    result: 'warn',
    title: `the replication slot ${slot.name} stays on ${primary?.name}: the new primary will not have it`,
    evidence: `${slot.active ? 'it is in use now, by a reader' : 'its reader is one'} ${readerOf(slot)}`,
    fault: `the replication slot ${slot.name} is only on ${primary?.name}: the new primary will not have it`,
    remedy: 'create it on the new primary afterwards, and check that its reader has missed nothing',
  }));
}
