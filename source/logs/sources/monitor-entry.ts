import type {ClusterEvent} from '../../cluster/servers/monitor-reading.ts';
import {safeLine} from '../../text/safe-line.ts';
import {type LogEntry, noLines} from '../log-entry.ts';
import {levelOfAutoctlInfo} from '../severity.ts';

/** Turns a monitor event into a log entry. Its text has the node's reported and assigned state before the description. */
export function entryOfEvent({at, description, nodeName, reportedState, assignedState}: ClusterEvent): LogEntry {
  const states = changeText(nodeName, reportedState, assignedState);
  if (description === '') return monitorEntry(at, states);
  const entry = monitorEntry(at, description);
  return {...entry, text: `${safeLine(states)}${separator}${entry.message}`};
}

/** Turns a message of the monitor into a log entry of one line. */
export function monitorEntry(at: number, description: string): LogEntry {
  const message = safeLine(description.replaceAll('\n', ' '));
  return {
    at,
    order: at,
    severity: null,
    level: levelOfAutoctlInfo(message),
    pid: null,
    component: 'monitor',
    message,
    text: message,
    lines: noLines,
  };
}

export function changeText(node: string, before: string, after: string): string {
  return before === after ? `${node} is ${after}` : `${node} ${before} → ${after}`;
}

const separator = ': ';

/** The states in a monitor event's entry: `pg_node2 report_lsn → prepare_promotion` or `pg_node2 is primary`. Empty for other entries. */
export function statesOfEvent({text, message}: Pick<LogEntry, 'text' | 'message'>): string {
  const ending = `${separator}${message}`;
  return text.endsWith(ending) ? text.slice(0, -ending.length) : '';
}
