import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {current} from '../sample.ts';
import {readAge} from '../verdict/node-facts.ts';

/** Errors that were read more than this many seconds ago are ignored, because the node may now fail for another reason. */
const currentForSeconds = 90;

/** Errors that a server sent to its own clients, and that are not the server's fault. An error from another server never begins the line. */
const sentToClients =
  /^(?:no pg_hba\.conf entry|pg_hba\.conf rejects|password authentication failed|requested WAL segment)/;

/** Errors from a log, oldest first. */
export type NodeErrors = {source: string; lines: readonly string[]};

/** The last errors of a node: those with which its container exited, or else those in the log of its PostgreSQL. */
export function errorsOf(
  evidence: Evidence,
  {container, containerCurrent, containerName, host}: NodeEvidence,
): NodeErrors | undefined {
  const ofContainer = containerCurrent ? (container?.lastWords ?? []) : [];
  if (ofContainer.length > 0) return {source: `log of ${containerName}`, lines: ofContainer};
  const sample = host?.serverErrors;
  const age = sample === undefined ? 0 : Math.max(0, (evidence.now - sample.at) / 1000);
  const lines = (current(sample) ?? []).filter(line => !sentToClients.test(line));
  if (sample === undefined || lines.length === 0 || age > currentForSeconds) return undefined;
  return {source: `${sample.source}${readAge(age)}`, lines};
}

/** The newest error in the log of a node, as a line of evidence. */
export function lastErrorLine(evidence: Evidence, node: NodeEvidence): readonly string[] {
  const errors = errorsOf(evidence, node);
  return errors === undefined ? [] : [`${errors.source}: ${errors.lines.at(-1)}`];
}
