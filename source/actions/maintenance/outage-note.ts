import {clusterClock} from '../../cluster/cluster-clock.ts';
import {clusterNoteOf, type PlannedOutage} from '../../cluster/readings/notes/cluster-note.ts';
import type {Situation, Step} from '../action.ts';
import {monitorOf, nodeNamed} from '../checks/cluster-facts.ts';
import {storeNoteSteps} from '../store-note.ts';

/** The outage of a server that has begun, and that pgaf has not ended. */
export function openOutage({snapshot}: Situation, name: string): PlannedOutage | undefined {
  return clusterNoteOf(snapshot).outages.find(({server, until}) => server === name && until === undefined);
}

/** Notes who begins an outage, and the settings that its end restores. Another outage, or an interrupted run, may have lowered them already. */
export function beginNoteSteps(situation: Situation, server: string): readonly Step[] {
  const open = clusterNoteOf(situation.snapshot).outages.filter(({until}) => until === undefined);
  const present = monitorOf(situation)?.formation.numberSyncStandbys ?? 0;
  return noteSteps(situation, 'note the outage on the nodes', {
    server,
    by: situation.operator ?? 'somebody',
    from: monitorTime(situation),
    until: undefined,
    wasInQuorum:
      nodeNamed(situation, server)?.replicationQuorum !== false || openOutage(situation, server)?.wasInQuorum === true,
    syncStandbys: present || Math.max(0, ...open.map(({syncStandbys}) => syncStandbys)),
  });
}

export function endNoteSteps(situation: Situation, server: string): readonly Step[] {
  const outage = openOutage(situation, server);
  return outage === undefined
    ? []
    : noteSteps(situation, 'note the end of the outage', {...outage, until: monitorTime(situation)});
}

function monitorTime(situation: Situation): number {
  return Math.round(monitorOf(situation)?.serverTime ?? clusterClock(situation.snapshot, situation.now));
}

function noteSteps(situation: Situation, title: string, outage: PlannedOutage): readonly Step[] {
  const note = clusterNoteOf(situation.snapshot);
  const outages = [...note.outages.filter(({server}) => server !== outage.server), outage];
  return storeNoteSteps(situation, title, {...note, outages});
}
