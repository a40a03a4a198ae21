import {isTimeout, longestDelaySeconds} from '../../cluster/readings/timing/delays.ts';
import {current, problemOf, type Sample} from '../../cluster/sample.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {Situation} from '../action.ts';
import {
  freshReportSeconds,
  isGone,
  isSecondary,
  locateServer,
  monitorAge,
  monitorHost,
  monitorOf,
  reportsNow,
  streams,
} from './cluster-facts.ts';
import {aboutToBePrimary} from './node-states.ts';

/**
 * Names a state that a working cluster leaves within seconds, as the words after "waiting for": a late answer, or the end of a change. Undefined if
 * there is none. A stopped container, a dead VM, a long silence, a failing primary and an election are not momentary.
 */
export function transientState(situation: Situation): string | undefined {
  const reading = monitorOf(situation);
  if (reading === undefined || monitorAge(situation) > freshReportSeconds) {
    const mayAnswer = reading !== undefined || isLate(situation.snapshot.monitor);
    const host = monitorHost(situation);
    return mayAnswer && host !== undefined && problemOf(host.link) === undefined ? 'the monitor to answer' : undefined;
  }
  const isFailing = (node: MonitorNode) =>
    staysPrimary(node) &&
    !reportsNow(situation, node) &&
    (node.health === 'bad' || situation.assessment.verdict.writable !== true);
  if (reading.nodes.some(isFailing)) return undefined;
  return reading.nodes.map(node => momentaryStateOf(node, reading, situation)).find(Boolean);
}

const primaryStates: readonly string[] = ['single', 'wait_primary', 'join_primary', 'apply_settings', 'primary'];

/** Whether a node is a primary and stays one, whatever else is changing. */
export function staysPrimary({reportedState, assignedState}: MonitorNode): boolean {
  return primaryStates.includes(reportedState) && primaryStates.includes(assignedState);
}

function momentaryStateOf(node: MonitorNode, reading: MonitorReading, situation: Situation): string | undefined {
  const {name, reportedState, assignedState} = node;
  const primary = reading.nodes.find(each => each.group === node.group && staysPrimary(each));
  if (primary === undefined || assignedState === 'dropped' || node.reportAgeSeconds > longestDelaySeconds)
    return undefined;
  const place = locateServer(situation, name);
  if (place === undefined || isGone(situation, place)) return undefined;
  const {link, containers, postgres} = place.host;
  if (current(link) === undefined)
    return isLate(link) && reportsNow(situation, node) ? `${place.host.name} to answer` : undefined;
  if (isLate(containers)) return `${place.host.name} to answer`;
  if (place.inspected?.state !== 'running') return undefined;
  if (!reportsNow(situation, node)) return `${name} to report`;
  const isJoining = reportedState === 'catchingup' && node.stateAgeSeconds <= longestDelaySeconds;
  if (reportedState !== assignedState || isJoining || aboutToBePrimary(reading) === node)
    return `${name} to reach its next state`;
  if (node !== primary && !isSecondary(node)) return undefined;
  if (isLate(postgres)) return `${name} to answer`;
  // The monitor checks only every few seconds, and pgaf needs as long to connect to a restarted server.
  const signsOfLife = [current(postgres) !== undefined, node.health === 'good', node.postgresRunning];
  if (signsOfLife.includes(false)) return signsOfLife.includes(true) ? `the next health check of ${name}` : undefined;
  if (node === primary) return undefined;
  if (streams(situation, primary, node) === false) return `${name} to stream`;
  const lag = situation.assessment.nodes.find(({id}) => id === node.id)?.lagBytes ?? Number.POSITIVE_INFINITY;
  const isBehind = node.timeline !== primary.timeline || lag >= reading.settings.promoteWalLogThreshold;
  return isBehind ? `${name} to catch up` : undefined;
}

function isLate(sample: Sample<unknown> | undefined): boolean {
  const problem = problemOf(sample);
  return sample === undefined || (problem !== undefined && isTimeout(problem));
}
