import {duration} from '../../../text/duration.ts';
import {clusterNoteOf, type PlannedOutage} from '../../readings/notes/cluster-note.ts';
import {canTakeWrites} from '../../replication-state.ts';
import {latest} from '../../sample.ts';
import type {Snapshot} from '../../snapshot.ts';

/** The planned outages that last. One is also over when its node was dropped or taken back manually, so that a forgotten note hides no failure. */
export function outagesInForce(snapshot: Pick<Snapshot, 'hosts' | 'monitor'>): readonly PlannedOutage[] {
  const reading = latest(snapshot.monitor)?.value;
  return clusterNoteOf(snapshot).outages.filter(({server, until}) => {
    if (until !== undefined) return false;
    if (reading === undefined || snapshot.hosts.some(({monitor}) => monitor?.container === server)) return true;
    const row = reading.nodes.find(({name}) => name === server);
    if (row === undefined || canTakeWrites(row.assignedState)) return false;
    return !row.replicationQuorum || row.assignedState === 'maintenance';
  });
}

/** `now` is by the clock of the cluster. */
export function formatOutageStart({by, from}: PlannedOutage, now: number): string {
  return `begun by ${by} ${duration(Math.max(0, now - from) / 1000)} ago`;
}
