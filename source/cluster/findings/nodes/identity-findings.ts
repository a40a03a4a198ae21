import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {wrongDataFix} from '../../analysis/nodes/log-reasons.ts';
import type {RuleFinding} from '../../assessment.ts';
import {execCommand} from '../../fixes/exec-command.ts';
import {advice, inspectionCommand} from '../../fixes/fix.ts';
import {latest} from '../../sample.ts';
import type {NodeIdentity} from '../../snapshot.ts';

/** R31: the system identifier in a container differs from the one on the monitor. R40: the node is registered in another formation. */
export function wrongClusterFindings({nodes, monitor}: Evidence): readonly RuleFinding[] {
  if (monitor?.current !== true) return [];
  const systems = new Set(nodes.flatMap(({row}) => row?.systemIdentifier ?? []));
  return nodes.flatMap((node): readonly RuleFinding[] => {
    const {row, host, name, configured} = node;
    if (!configured) return [];
    const {nodeId, systemIdentifier: own} = latest(host?.identity)?.value ?? {};
    // In a formation of several groups, each group has its own system identifier.
    const expected = row?.systemIdentifier === undefined ? [...systems] : [row.systemIdentifier];
    const elsewhere = row === undefined ? monitor.reading.elsewhere?.find(({id}) => id === nodeId) : undefined;
    if (elsewhere !== undefined) return [anotherFormation(node, elsewhere.formation, monitor.reading.formation.name)];
    if (own === undefined || expected.length === 0 || expected.includes(own)) return [];
    return [
      {
        code: 'R31',
        severity: 'warning',
        node: name,
        title: `the data of ${name} belongs to another cluster`,
        evidence: [
          `files in ${node.containerName} on ${host?.name}: system identifier ${own}`,
          `monitor: ${expected.join(' or ')}`,
        ],
        remedy: wrongDataFix(node),
      },
    ];
  });
}

function anotherFormation({name}: NodeEvidence, formation: string, wanted: string): RuleFinding {
  return {
    code: 'R40',
    severity: 'warning',
    node: name,
    title: `${name} belongs to formation ${formation}, not to ${wanted}`,
    evidence: [`monitor: the node is registered in formation ${formation}`],
    remedy: 'If the configuration is wrong, correct `formation` in it. :explain R40 says how to move the node',
  };
}

/** Reports containers whose identity was read but matches no node. pgaf does not change anything in such containers. */
export function identityFindings(evidence: Evidence): readonly RuleFinding[] {
  return evidence.nodes.flatMap(node => {
    const identity = latest(node.host?.identity)?.value;
    if (!node.configured || node.identified || node.host === undefined || identity === undefined) return [];
    const place = `${node.containerName} on ${node.host.name}`;
    return [
      {
        code: 'not-identified',
        severity: 'warning' as const,
        node: node.name,
        title: `pgaf cannot tell to which node container ${place} belongs`,
        evidence: [why(identity, node), ...proposal(node)],
        remedy: advice`pgaf does not change this container. Look at its state, ${inspectionCommand(node.host.name, `${execCommand(node)} pg_autoctl show file --state --contents`)}`,
      },
    ];
  });
}

function why({nodeId}: NodeIdentity, {containerName}: NodeEvidence): string {
  return nodeId === undefined
    ? `pg_autoctl in ${containerName} has no state file, which would name the node`
    : `another container also claims to be node ${nodeId}: one is a copy of the other`;
}

function proposal({row, name}: NodeEvidence): readonly string[] {
  return row === undefined ? [] : [`its name or address fits ${name}, which is registered as ${row.host}:${row.port}`];
}
