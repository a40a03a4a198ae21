import {sentence} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import {formatFencing} from '../../analysis/failover/timeouts.ts';
import {unanswered} from '../../analysis/hosts/silent-machine.ts';
import {type MonitorReachability, monitorReachability, otherMonitorHost} from '../../analysis/monitor/reachability.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, asSentence, joinFixes} from '../../fixes/fix.ts';
import {fixToRestoreNode} from '../../fixes/restore-node.ts';
import {startMonitor, withoutMonitorMachine} from '../../fixes/start-fix.ts';
import {current, problemOf} from '../../sample.ts';
import {problemDetailLines, readAge} from '../../verdict/node-facts.ts';
import {runningEvidence} from '../hosts/unreachable-findings.ts';

/** Reports that pgaf cannot read the monitor. Either the monitor is down, or only pgaf cannot reach it. */
export function monitorDownFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  const {snapshot, monitor} = evidence;
  if (snapshot.monitor === undefined || monitor?.current === true) return [];
  const problem = problemOf(snapshot.monitor);
  if (problem?.kind === 'formation-unknown') {
    const {message: title, remedy = ''} = problem;
    return [
      {code: 'configuration', severity: 'critical', node: null, title, evidence: ['the monitor answers'], remedy},
    ];
  }
  const reachability = monitorReachability(evidence.snapshot, evidence.nodeOn);
  const away =
    reachability.state === 'down'
      ? downFinding(evidence, situations, reachability)
      : unseenFinding(evidence, reachability);
  const hosts = reachability.host === undefined ? [] : [reachability.host.name];
  return [...fencingFinding(evidence, situations, reachability), ...away.map(found => ({...found, hosts}))];
}

/** R18: the monitor is down. No failover can happen, and a node that is started now does not come up. */
function downFinding(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  reachability: MonitorReachability,
): readonly RuleFinding[] {
  const {problem} = reachability;
  const other = otherMonitorHost(evidence.snapshot);
  const writable = situations.some(({group}) => group.open.length > 0);
  return [
    {
      code: 'R18',
      severity: writable ? 'warning' : 'critical',
      node: null,
      title: `the monitor is down: ${problem?.message ?? 'no answer for some seconds'}`,
      evidence: [
        ...(problem === undefined ? [] : problemDetailLines(problem)),
        lastRead(evidence),
        writable
          ? 'writes continue; without the monitor there is no failover, no change of settings, and no node can join'
          : 'nodes that stop or start without the monitor stay down',
      ],
      remedy: joinFixes(
        [
          other === undefined
            ? asSentence(startMonitor(reachability))
            : advice`A monitor runs on ${other.name}. If it has moved there, your file is stale: \`pgaf config init\` fetches the newest. Otherwise ${startMonitor(reachability)}`,
          'Do not restart a node until it answers: the node would not come up',
          ...(nodesAreLost(evidence, situations) ? [withoutMonitor] : []),
        ],
        '. ',
      ),
    },
  ];
}

/** Whether pgaf sees the container of every node, and PostgreSQL answers in none. The nodes have then lost the monitor too. */
function nodesAreLost({nodes}: Evidence, situations: readonly GroupSituation[]): boolean {
  const seen = nodes.every(node => node.containerCurrent && !node.pending);
  return (
    seen && nodes.length > 0 && situations.every(({group}) => group.nodes.every(({postgres}) => postgres === undefined))
  );
}

/** The last resort when the monitor is lost. In a bootstrapped cluster, gate.sh starts a node without the monitor when that is safe. */
const withoutMonitor = 'Only if the data of the monitor is lost for good: :explain R60';

function unseenFinding(evidence: Evidence, {problem, host}: MonitorReachability): readonly RuleFinding[] {
  const where = host === undefined ? '' : ` on ${host.name}`;
  const answers = problemOf(evidence.snapshot.monitor)?.answers;
  const mayBeLost =
    host !== undefined &&
    answers === undefined &&
    unanswered.some(kind => kind === problemOf(host.link)?.kind) &&
    evidence.snapshot.hosts.some(({link}) => current(link) !== undefined);
  return [
    {
      code: 'monitor-unseen',
      severity: 'warning',
      node: null,
      title: `pgaf cannot see the monitor${where}: ${problem?.message ?? 'no connection yet'}`,
      evidence: [
        ...(problem === undefined ? [] : problemDetailLines(problem)),
        lastRead(evidence),
        ...(host === undefined ? [] : runningEvidence(evidence, host)),
        answers === undefined
          ? 'the nodes may still report to it: then it fails over as usual, and pgaf does not see it'
          : `the nodes still report to it, as it answers ${answers}: it fails over as usual, and pgaf does not see it`,
      ],
      remedy: mayBeLost
        ? advice`Look at ${host.name} from its own console. If it is lost: ${withoutMonitorMachine(evidence.snapshot)}`
        : `Change nothing in the cluster. ${sentence(problem?.remedy ?? `Look at ${host?.name ?? 'the host of the monitor'} from its own console`)}`,
    },
  ];
}

/**
 * R19: a primary with neither monitor nor standby cannot know whether it was replaced. pg_autoctl then stops PostgreSQL, but only if it has ever seen
 * a standby while the monitor was unreachable. pgaf cannot know whether it has, so the finding says "may".
 */
function fencingFinding(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  reachability: MonitorReachability,
): readonly RuleFinding[] {
  const {state} = reachability;
  const alone = situations.find(
    ({group}) => group.primary !== undefined && group.synchronous?.live.length === 0,
  )?.group;
  const {primary} = alone ?? {};
  if (alone === undefined || primary === undefined) return [];
  const standbys = alone.nodes.filter(node => node !== primary);
  return [
    {
      code: 'R19',
      kind: 'lone-primary',
      severity: 'critical',
      node: primary.name,
      title:
        state === 'down'
          ? `${primary.name} has neither the monitor nor a standby: it may stop PostgreSQL`
          : `${primary.name} has no standby: if it does not reach the monitor either, it may stop PostgreSQL`,
      evidence: [
        `${primary.name} itself: no standby is connected`,
        lastRead(evidence),
        `pg_autoctl stops PostgreSQL ${formatFencing(evidence.snapshot)} without monitor and standby, to prevent a split-brain`,
      ],
      // A standby does not start without the monitor (R59).
      remedy: advice`Bring them back at once, in this order: ${joinFixes(
        state === 'down'
          ? [startMonitor(reachability), ...standbys.map(node => asConditional(fixToRestoreNode(node)))]
          : standbys.length === 0
            ? ['start a standby, and repair the connection to the monitor']
            : standbys.map(fixToRestoreNode),
        '; ',
      )}`,
    },
  ];
}

function lastRead({monitor}: Evidence): string {
  return monitor === undefined
    ? 'the monitor has not answered since pgaf started'
    : `the monitor was last read${readAge(monitor.ageSeconds).replace(',', '')}`;
}
