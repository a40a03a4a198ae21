import type {LogEntry} from './log-entry.ts';
import {changeText, statesOfEvent} from './sources/monitor-entry.ts';

/** Matches a node as pg_auto_failover names it in messages: `node 2 "pg_node2" (10.0.0.12:5432)`. */
const node = String.raw`node \d+,? "([^"]*)"\)? \([^()\s]*\)`;
const anyNode = new RegExp(String.raw`\b(?:Node )?${node}`, 'g');

const states = new RegExp(String.raw`^New state for (?:this node \()?${node}: (\S+) (?:➜|->) (\S+)$`);
const reported = new RegExp(String.raw`^New state is reported by ${node}(?: with LSN (\S+))?: "?(\w+)"?$`);
const assigned = new RegExp(String.raw`^Setting goal state of ${node}(?: ?at LSN \S+)? to "?(\w+)"?`);
const transition = /^FSM transition from "(\w+)" to "(\w+)"/;

/** Shortens a state message of pg_autoctl to `pg_node2 report_lsn → prepare_promotion` or `pg_node2 is primary`. Undefined for others. */
export function stateChange(message: string): string | undefined {
  const [, name, before = '', after = ''] = message.startsWith('New state for ') ? (states.exec(message) ?? []) : [];
  return name === undefined ? undefined : changeText(name, before, after);
}

/** Shortens the message of a log entry for a narrow window: `pg_node2 report_lsn → prepare_promotion`. Most messages stay unchanged. */
export function shortMessage({message, component, text}: Pick<LogEntry, 'message' | 'component' | 'text'>): string {
  if (component === 'pgaf') return message;
  if (message.startsWith('FSM ')) return message.replace(transition, '$1 → $2');
  if (!message.includes('ode ')) return message;
  const change = stateChange(message);
  if (change !== undefined) return change;
  const [, reporter, lsn, state] = reported.exec(message) ?? [];
  if (reporter !== undefined) return `${reporter} reports ${state}${lsn === undefined ? '' : ` at ${lsn}`}`;
  const short = message.replace(assigned, '$1 → $2').replace(anyNode, '$1');
  const ofEvent = component === 'monitor' && short !== message ? statesOfEvent({message, text}) : '';
  const [, name, before, after] = /^(.*) (\w+) → (\w+)$/.exec(ofEvent) ?? [];
  if (name === undefined || !assigned.test(message)) return short;
  const decision = `${name} → ${after}`;
  // One decision of the monitor may concern two nodes, and then appears as one event for each node.
  return short.startsWith(decision)
    ? `${name} ${before} → ${after}${short.slice(decision.length)}`
    : `${ofEvent}: ${short}`;
}
