import {statesOf} from '../../cluster/replication-state.ts';
import type {MonitorNode} from '../../cluster/servers/monitor-reading.ts';
import {duration} from '../../text/duration.ts';
import {freshReportSeconds} from './cluster-facts.ts';

/** Formats `pg_node1 last reported 9 s ago (limit 5 s)`. `age` is the age of the monitor's reading, in seconds. */
export function lastReport({name, reportAgeSeconds}: MonitorNode, age: number, limit = freshReportSeconds): string {
  return `${name} last reported ${tooLongAgo(reportAgeSeconds + age, limit)}`;
}

/** Formats an age that exceeds its limit. Says "more than" if the rounded age equals the limit, which would look as if nothing were wrong. */
export function tooLongAgo(seconds: number, limit: number): string {
  const age = duration(seconds);
  const most = duration(limit);
  return `${age === most ? `more than ${most}` : age} ago (limit ${most})`;
}

/** The most important reason why a node is not a healthy primary or secondary. */
export function nodeFault(node: MonitorNode, age: number, wanted: 'primary' | 'secondary'): string {
  const {name, reportedState, assignedState, health, postgresRunning} = node;
  if (node.reportAgeSeconds + age > freshReportSeconds) return lastReport(node, age);
  if (!postgresRunning) return `PostgreSQL on ${name} is stopped`;
  if (health === 'bad') return `the monitor cannot connect to PostgreSQL on ${name}`;
  if (health !== 'good') return `the monitor has not checked PostgreSQL on ${name} yet`;
  if (reportedState !== assignedState) return `${name} is changing its state (${statesOf(node)})`;
  return reportedState === wanted
    ? `${name} does not stream from the primary`
    : `${name} is in the state ${reportedState}, not ${wanted}`;
}
