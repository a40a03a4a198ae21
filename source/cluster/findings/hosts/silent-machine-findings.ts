import {duration} from '../../../text/duration.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {formatFailover} from '../../analysis/failover/countdown.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice} from '../../fixes/fix.ts';
import {withoutMonitorMachine} from '../../fixes/start-fix.ts';
import type {HostSnapshot} from '../../snapshot.ts';
import {reportLine} from '../../verdict/node-facts.ts';

/** The single finding for a machine on which everything fell silent together. Its fix says what the monitor does next. */
export function silentMachineFinding(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  host: HostSnapshot,
  node: NodeEvidence,
): RuleFinding {
  const situation = situations.find(({group}) => group.nodes.some(each => each.name === node.name));
  const next = situation === undefined ? undefined : nextStep(situation, node);
  const stopsWrites = situation?.group.nodes.every(each => each.proof.writable !== true) === true;
  const holds = [node.name, ...(host.monitor === undefined ? [] : ['the monitor'])].join(' and ');
  return {
    code: 'host-unreachable',
    kind: 'gone-machine',
    severity: stopsWrites ? 'critical' : 'warning',
    node: node.name,
    title: `${host.name} is gone: power or network`,
    evidence: [
      node.gone === null
        ? 'neither pgaf nor the other VMs reach it'
        : `SSH, Docker, PostgreSQL and pg_autoctl fell silent together, ${duration(node.gone)} ago`,
      `it runs ${holds}`,
      ...(evidence.monitor?.current === true ? reportLine(node) : []),
    ],
    remedy:
      host.monitor !== undefined
        ? advice`Bring the machine ${host.name} back. If you cannot, continue without it: ${withoutMonitorMachine(evidence.snapshot)}`
        : next === undefined
          ? `Bring the machine ${host.name} back: look at its power, then at its network`
          : `Wait: ${next}`,
  };
}

/** Describes what the monitor does next about a lost primary. Undefined if the monitor does nothing. */
function nextStep({silence, change, group, election}: GroupSituation, {name}: NodeEvidence): string | undefined {
  if (silence?.node.name === name && silence.countdown !== undefined) {
    return formatFailover(silence.countdown.secondsLeft);
  }
  if (election?.stuck !== undefined) return undefined;
  const isReplaced = change?.kind === 'failover' && !change.overdue && change.from === name;
  return isReplaced && group.primary?.proof.writable !== true ? 'the monitor is promoting another node' : undefined;
}
