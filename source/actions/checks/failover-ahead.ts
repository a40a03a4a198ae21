import type {MonitorNode} from '../../cluster/servers/monitor-reading.ts';
import {duration} from '../../text/duration.ts';
import type {Check, Situation} from '../action.ts';
import {monitorAge, postgresOf} from './cluster-facts.ts';

/** A keeper reports once a second. A primary whose keeper is silent for longer than this may be lost. */
const silentSeconds = 3;
/** A standby that merely reconnects acknowledges commits again within this time. Three polls may add up to a little less than 3 s. */
const stalledSeconds = 2.9;

/**
 * The monitor replaces a silent primary within a minute, and needs the standbys for that. Stopping a standby or putting it into maintenance during
 * that time may prevent the failover (R30).
 */
export function standbyIsNotNeeded(
  situation: Situation,
  primary: MonitorNode | undefined,
  node: MonitorNode,
): readonly Check[] {
  if (primary === undefined || primary === node) return [];
  const silent = primary.reportAgeSeconds + monitorAge(situation);
  if (silent <= silentSeconds) return [];
  const age = `${primary.name} has not reported for ${duration(silent)}`;
  return [
    {
      id: 'failover-ahead',
      result: 'fail',
      title: `${primary.name} is silent: the monitor may need ${node.name} for a failover`,
      evidence: age,
      fault: `${age}: the monitor may need ${node.name} for a failover (R30)`,
      remedy: `wait until ${primary.name} reports again, or until there is a new primary`,
    },
  ];
}

/** A sentence on how long commits on the primary have been waiting. Undefined if they do not wait, or have only just begun to wait. */
export function waitingCommits(situation: Situation, primary: MonitorNode | undefined): string | undefined {
  const reading = postgresOf(situation, primary?.name);
  const stalled = reading?.commitsStalledSeconds ?? 0;
  if (primary === undefined || reading === undefined || reading.waitingForSyncRep === 0 || stalled < stalledSeconds)
    return undefined;
  const {waitingForSyncRep: waiting} = reading;
  const commits = waiting === 1 ? `1 commit on ${primary.name} has` : `${waiting} commits on ${primary.name} have`;
  return `${commits} waited for ${duration(stalled)} already`;
}
