import {duration} from '../../text/duration.ts';
import {failoverWords} from '../analysis/countdown.ts';
import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {Found} from '../assessment.ts';
import type {HostSnapshot} from '../snapshot.ts';
import {reportLine} from '../verdict/node-facts.ts';

/** The single finding for a machine on which everything fell silent together. Its remedy says what the monitor does next. */
export function goneFinding(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  host: HostSnapshot,
  node: NodeEvidence & {gone: number},
): Found {
  const situation = situations.find(({group}) => group.nodes.some(each => each.name === node.name));
  const next = situation === undefined ? undefined : nextStep(situation, node);
  const stopsWrites = situation?.group.nodes.every(each => each.proof.writable !== true) === true;
  const holds = [node.name, ...(host.monitor === undefined ? [] : ['the monitor'])].join(' and ');
  return {
    code: 'host-unreachable',
    severity: stopsWrites ? 'critical' : 'warning',
    node: node.name,
    title: `${host.name} is gone: power or network`,
    evidence: [
      `SSH, Docker, PostgreSQL and pg_autoctl fell silent together, ${duration(node.gone)} ago`,
      `it runs ${holds}`,
      ...(evidence.monitor?.current === true ? reportLine(node) : []),
    ],
    remedy:
      next === undefined
        ? `Bring the machine ${host.name} back: look at its power, then at its network`
        : `Wait: ${next}`,
  };
}

/** Describes what the monitor does next about a lost primary. Undefined if the monitor does nothing. */
function nextStep({silence, change, group, election}: GroupSituation, {name}: NodeEvidence): string | undefined {
  if (silence?.node.name === name && silence.countdown !== undefined) {
    return failoverWords(silence.countdown.secondsLeft);
  }
  if (election?.stuck !== undefined) return undefined;
  const isReplaced = change?.kind === 'failover' && !change.overdue && change.from === name;
  return isReplaced && group.primary?.proof.writable !== true ? 'the monitor is promoting another node' : undefined;
}
