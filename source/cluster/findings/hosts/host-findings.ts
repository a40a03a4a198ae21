import type {Problem} from '../../../outcome/outcome.ts';
import {type Evidence, type NodeEvidence, problemSince} from '../../analysis/evidence.ts';
import {hasLeftRestartLoop, restartLoop} from '../../analysis/nodes/restart-loop.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import type {FindingCode} from '../../codes/finding-code.ts';
import {current} from '../../sample.ts';
import type {HostSnapshot} from '../../snapshot.ts';
import {lastSeen, problemDetailLines, reportLine} from '../../verdict/node-facts.ts';
import {silentPostgres} from '../nodes/silent-postgres-findings.ts';
import {monitorContainer, noNodeContainer, stoppedFinding} from './container-findings.ts';
import {runningEvidence} from './unreachable-findings.ts';

/** Reports a Docker daemon that does not answer, containers that do not run, and failures of psql. */
export function hostFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  return evidence.snapshot.hosts.flatMap(host => {
    // Without an SSH connection to the host, a failed command is not Docker's fault.
    if (current(host.link) === undefined) return [];
    const docker = problemSince(host, host.containers);
    if (docker !== undefined) return [dockerFinding(evidence, host, docker)];
    return [...monitorContainer(evidence, host), ...nodeContainer(evidence, situations, host)];
  });
}

function dockerFinding(evidence: Evidence, host: HostSnapshot, problem: Problem): RuleFinding {
  return {
    code: dockerCode(problem),
    severity: 'warning',
    node: evidence.nodeOn(host)?.name ?? null,
    hosts: [host.name],
    title: problem.message.includes(host.name) ? problem.message : `Docker on ${host.name}: ${problem.message}`,
    evidence: [
      ...problemDetailLines(problem),
      ...lastSeen(evidence, host.containers),
      ...runningEvidence(evidence, host),
    ],
    remedy: problem.remedy ?? `Look at Docker on ${host.name}: systemctl status docker`,
  };
}

function dockerCode({kind}: Problem): FindingCode {
  return kind === 'docker-missing' || kind === 'docker-permission' || kind === 'docker-down' ? kind : 'docker-failed';
}

function nodeContainer(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  host: HostSnapshot,
): readonly RuleFinding[] {
  const node = evidence.nodeOn(host);
  if (node === undefined || node.configured === false) return [];
  const {problem} = node;
  const loop = node.containerCurrent ? restartLoop(evidence, node.container, node.postgres !== undefined) : undefined;
  if (loop === undefined && problem === undefined) return [];
  const situation = situations.find(({group}) => group.nodes.some(each => each.name === node.name));
  if (loop !== undefined) {
    const isPrimary = situation?.group.primary?.name === node.name;
    const severity =
      node.postgres === undefined
        ? isPrimary
          ? 'critical'
          : 'warning'
        : hasLeftRestartLoop(evidence, loop)
          ? 'info'
          : 'warning';
    return [stoppedFinding(evidence, host, {...node, container: loop}, {severity, situation})];
  }
  // Report nothing until pgaf knows whether SSH, Docker or PostgreSQL is silent.
  if (problem === undefined || node.silent === 'unknown') return [];
  const primary = situation?.group.primary?.name === node.name;
  const severity =
    (primary || wasPrimary(node, situation)) && node.postgres === undefined && node.container?.state !== 'running'
      ? 'critical'
      : 'warning';
  if (problem.kind === 'configuration') {
    const fix = 'In the configuration, write more of the name, so that only the container of this cluster fits';
    return [
      {
        code: 'configuration',
        severity: 'warning',
        node: node.name,
        title: problem.message,
        evidence: reportLine(node),
        remedy: fix,
      },
    ];
  }
  if (problem.kind === 'container-missing') return [noNodeContainer(evidence, host, node, problem, severity)];
  if (problem.kind === 'container-not-running' && node.container !== undefined && node.container.state !== 'running') {
    return [stoppedFinding(evidence, host, {...node, container: node.container}, {severity, situation})];
  }
  return [silentPostgres(evidence, host, {...node, problem}, primary ? situation : undefined)];
}

/** Whether the node was the primary in the monitor's last reading, and no other primary is known. */
function wasPrimary({row}: NodeEvidence, situation: GroupSituation | undefined): boolean {
  return situation !== undefined && situation.group.primary === undefined && row?.assignedState === 'primary';
}
