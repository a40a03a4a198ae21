import {readerOf} from '../../cluster/findings/slot-findings.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/snapshot.ts';
import type {Check, Situation} from '../action.ts';
import {candidatesOf, postgresOf} from './cluster-facts.ts';

/**
 * pg_auto_failover keeps slots for its own nodes on every node. Any other slot stays on the old primary, and its reader stops, or misses
 * changes without an error. A slot that the candidates have too (synchronized, or created there by hand) causes no trouble.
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
