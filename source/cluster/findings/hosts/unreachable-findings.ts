import type {Problem} from '../../../outcome/outcome.ts';
import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {survivorsHaveLost} from '../../analysis/failover/machine-loss.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {problemOf} from '../../sample.ts';
import type {HostSnapshot} from '../../snapshot.ts';
import {lastSeen, problemDetailLines, reportLine} from '../../verdict/node-facts.ts';
import {silentMachineFinding} from './silent-machine-findings.ts';

/** Reports hosts that pgaf cannot reach. The hosts behind an unreachable jump host share one finding, because they may be healthy. */
export function unreachableFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  const gone = evidence.snapshot.hosts.flatMap(host => {
    const node = evidence.nodeOn(host);
    return node !== undefined && (node.gone !== null || survivorsHaveLost(evidence.snapshot, host))
      ? [{host, node}]
      : [];
  });
  const away = evidence.snapshot.hosts.flatMap(host => {
    const problem = problemOf(host.link);
    return problem === undefined || gone.some(each => each.host === host) ? [] : [{host, problem}];
  });
  const jumps = new Set(away.flatMap(({problem}) => problem.jumpHost ?? []));
  return [
    ...gone.map(({host, node}) => silentMachineFinding(evidence, situations, host, node)),
    ...[...jumps].map(jump => jumpFinding(evidence, situations, jump, away)),
    ...away
      .filter(({host, problem}) => problem.jumpHost === undefined && !jumps.has(host.name))
      .map(({host, problem}) => hostFinding(evidence, host, problem)),
  ];
}

type Away = {host: HostSnapshot; problem: Problem};

function jumpFinding(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  jump: string,
  away: readonly Away[],
): RuleFinding {
  const behind = away.filter(({problem}) => problem.jumpHost === jump);
  const hidden = [...behind, ...away.filter(({host}) => host.name === jump)];
  const all = hidden.length === evidence.snapshot.hosts.length;
  const names = fewNames(behind.map(({host}) => host.name));
  const node = evidence.nodes.find(each => each.host?.name === jump);
  const wasPrimary = node !== undefined && situations.some(({group}) => lastPrimary(group.nodes) === node.name);
  return {
    code: 'jump-host-unreachable',
    severity: all || behind.some(({host}) => host.monitor !== undefined) ? 'critical' : 'warning',
    node: null,
    hosts: hidden.map(({host}) => host.name),
    title: all
      ? `pgaf cannot reach ${jump}, and every host lies behind it: it sees nothing of the cluster`
      : `pgaf cannot reach ${jump}, and ${names} ${behind.length === 1 ? 'lies' : 'lie'} behind it`,
    evidence: [
      ...behind.slice(0, 1).map(({problem}) => problem.message),
      `${names}: nothing is known to be wrong there`,
      ...(wasPrimary
        ? [`${node.name} on ${jump} was the primary: if ${jump} is down, the monitor fails over automatically`]
        : []),
    ],
    remedy: `Change nothing in the cluster. Use another jump host: \`ProxyJump\` in ssh_config, or \`jump\` in the configuration. Or bring the machine ${jump} back`,
  };
}

/** The primary according to the monitor's last reading, however old that reading is. */
function lastPrimary(nodes: GroupSituation['group']['nodes']): string | undefined {
  return nodes.find(node => node.row?.assignedState === 'primary')?.name;
}

function hostFinding(evidence: Evidence, host: HostSnapshot, problem: Problem): RuleFinding {
  const node = evidence.nodeOn(host);
  const holds = [node?.name, host.monitor === undefined ? undefined : 'the monitor'].filter(each => each !== undefined);
  return {
    code: 'host-unreachable',
    severity: 'warning',
    node: node?.name ?? null,
    hosts: [host.name],
    title:
      problem.brief === undefined
        ? `pgaf cannot reach ${host.name}: ${problem.message}`
        : `${host.name}: ${problem.brief}`,
    evidence: [
      ...problemDetailLines(problem),
      ...lastSeen(evidence, host.link),
      ...(holds.length === 0 ? [] : [`it runs ${holds.join(' and ')}`]),
      ...(node === undefined ? [] : reportLine(node)),
      ...runningEvidence(evidence, host),
    ],
    remedy: reachFix(host, problem, runningEvidence(evidence, host).length > 0),
  };
}

/** The fix for an unreachable host. If SSH times out while other machines still hear from the host, its sshd may hang. */
function reachFix({name}: HostSnapshot, {kind, remedy}: Problem, runs: boolean): string {
  const check = `Check that ${name} is up and that ssh reaches it`;
  if (kind !== 'timeout') return remedy ?? check;
  return runs ? `${check}. If its sshd hangs, type on its own console: systemctl restart ssh` : check;
}

/** Evidence that an unreachable machine still runs: its node reports to the monitor, or streams from the primary. */
export function runningEvidence(evidence: Evidence, host: HostSnapshot): readonly string[] {
  const node = evidence.nodeOn(host);
  if (node?.row === undefined) return [];
  if (node.rowCurrent && node.reportAge !== null && node.reportAge < 5) {
    return [`${node.name} still reports to the monitor: the machine runs`];
  }
  const {id} = node.row;
  const primary = evidence.nodes.find(({postgres}) =>
    postgres?.replication.some(row => row.nodeId === id && row.state === 'streaming' && flushedLately(postgres, row)),
  );
  return primary === undefined ? [] : [`${node.name} still streams from ${primary.name}: the machine runs`];
}

function flushedLately(
  {flushedAgoSeconds}: NonNullable<Evidence['nodes'][number]['postgres']>,
  {applicationName}: {applicationName: string},
): boolean {
  return (flushedAgoSeconds?.get(applicationName) ?? Number.POSITIVE_INFINITY) < 5;
}
