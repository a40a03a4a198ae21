import {toldMessage} from '../cluster/secrets/client-text.ts';
import type {LogEntry} from './log-entry.ts';

/** An entry of a node's log for a file that leaves this machine, without all that a client may have written. What the server says of itself stays whole. */
export function entryWithoutClientText(entry: LogEntry): LogEntry {
  const {component, severity, message, lines} = entry;
  if (component !== 'postgres') return entry;
  const labels = lines.flatMap(line => /^\p{L}+(?=: {2})/u.exec(line) ?? []);
  // Another entry may have come between a message and its further lines, which are then entries of their own.
  const isMessage = /^(?:LOG|WARNING|ERROR|FATAL|PANIC)$/.test(severity ?? '') && !/^\s|^\p{L}+: {2}/u.test(message);
  const isOwn =
    isMessage &&
    severity !== 'ERROR' &&
    labels.every(label => /^(?:DETAIL|HINT|LOCATION)$/.test(label)) &&
    !loggedStatement.test(message);
  if (isOwn && !lines.some(line => line.includes('Failed process was running'))) return entry;
  const isRaised = lines.some(line => /^CONTEXT: .* at RAISE$/.test(line));
  const ofClient = isMessage ? toldMessage({text: message, severity: 'ERROR', ...(isRaised && {isRaised})}) : '…';
  const told = isOwn ? message : ofClient;
  return {...entry, message: told, text: told, lines: labels.map(label => `${label}:  …`)};
}

/** The messages of log_statement, log_min_duration_statement, auto_explain and pgaudit. */
const loggedStatement = /^(?:statement:|duration:|execute |AUDIT:)/;
