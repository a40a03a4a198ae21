import type {MonitorNode, MonitorReading} from '../../cluster/snapshot.ts';
import {duration} from '../../text/duration.ts';
import type {Situation} from '../action.ts';
import {freshReportSeconds, isInMaintenance, isSecondary, monitorAge, placeOf, standbysOf} from './cluster-facts.ts';
import {statesOf} from './node-states.ts';

/** Why a primary has no standby now, and what brings one back: `pg_node2 is in maintenance (:maintenance off pg_node2)`. */
export function whyAlone(situation: Situation, reading: MonitorReading, primary: MonitorNode): string {
  const standbys = standbysOf(reading, primary);
  if (standbys.length === 0) return 'no other node is registered';
  return standbys.map(node => whyMissing(situation, node)).join('; ');
}

function whyMissing(situation: Situation, node: MonitorNode): string {
  const {name} = node;
  const container = placeOf(situation, name)?.inspected?.state;
  const stopped = container !== undefined && container !== 'running';
  if (isInMaintenance(node))
    return stopped
      ? `${name} is in maintenance and its container is ${container} (:container start ${name}, then :maintenance off ${name})`
      : `${name} is in maintenance (:maintenance off ${name})`;
  if (stopped) return `the container of ${name} is ${container} (:container start ${name})`;
  const age = node.reportAgeSeconds + monitorAge(situation);
  if (age > freshReportSeconds) return `${name} has not reported for ${duration(age)}`;
  if (isSecondary(node)) return `${name} is secondary, but the monitor does not count it yet`;
  return `${name} is not ready yet (${statesOf(node)})`;
}
