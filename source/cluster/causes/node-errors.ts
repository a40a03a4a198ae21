import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {current} from '../sample.ts';
import {readAge} from '../verdict/node-facts.ts';

/** An error is older than this: the node may fail for another reason by now. Seconds. */
const currentForSeconds = 90;

/** What a server answers its own clients is in its log too, and is their fault. What another server has answered it follows other words. */
const toldToClients =
  /^(?:no pg_hba\.conf entry|pg_hba\.conf rejects|password authentication failed|requested WAL segment)/;

/** Errors from a log, oldest first. */
export type NodeErrors = {source: string; lines: readonly string[]};

/** The last errors of its container, which has ended with them, or those of its PostgreSQL. */
export function errorsOf(
  evidence: Evidence,
  {container, containerCurrent, containerName, host}: NodeEvidence,
): NodeErrors | undefined {
  const ofContainer = containerCurrent ? (container?.lastWords ?? []) : [];
  if (ofContainer.length > 0) return {source: `log of ${containerName}`, lines: ofContainer};
  const sample = host?.serverErrors;
  const age = sample === undefined ? 0 : Math.max(0, (evidence.now - sample.at) / 1000);
  const lines = (current(sample) ?? []).filter(line => !toldToClients.test(line));
  if (sample === undefined || lines.length === 0 || age > currentForSeconds) return undefined;
  return {source: `${sample.source}${readAge(age)}`, lines};
}
