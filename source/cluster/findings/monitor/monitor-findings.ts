import {duration} from '../../../text/duration.ts';
import {fewNames} from '../../../text/words.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {isOfAnotherCluster} from '../../analysis/nodes/other-cluster.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {containerWord} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix, fixAction, fixCommand, joinFixes} from '../../fixes/fix.ts';
import {isCreatedByPgaf} from '../../readings/containers/start-script-revision.ts';
import {statesOf} from '../../replication-state.ts';
import {skewFindings} from '../hosts/clock-findings.ts';
import {monitorDownFindings} from './monitor-down-findings.ts';

/** Reports a monitor that is away, is outdated or has just started, nodes that only the monitor or the configuration knows, and clocks that differ. */
export function monitorFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  return [
    ...monitorDownFindings(evidence, situations),
    ...outdated(evidence),
    ...empty(evidence),
    ...startup(evidence),
    ...strangers(evidence),
    ...unregistered(evidence),
    ...skewFindings(evidence),
  ];
}

function outdated({monitor, nodes, nodeOn}: Evidence): readonly RuleFinding[] {
  const primary = monitor?.overlooks && nodeOn(monitor.overlooks);
  if (primary === undefined) return [];
  const {name, postgres, container} = primary;
  const rivals = nodes.filter(node => node !== primary && isOpen(node) && node.row?.group === primary.row?.group);
  const stops = rivals.map(
    node =>
      advice`. Until then, keep clients away from the old primary ${node.name}, ${asConditional(fixCommand(node.host?.name, `docker stop ${containerWord(node)}`))}`,
  );
  const rebuild = isCreatedByPgaf(container) ? fixAction('rebuild-monitor') : ':explain outdated-monitor';
  return [
    {
      code: 'outdated-monitor',
      severity: 'critical',
      node: null,
      title: `the monitor is outdated, and does not know that ${name} is the primary: no failover`,
      evidence: [
        `${name} itself: primary on timeline ${postgres?.timeline ?? '?'}, and no node has a newer one`,
        ...nodes.flatMap(({row}) =>
          row === undefined || row.reportedState === row.assignedState
            ? []
            : `monitor: ${row.name} is ${statesOf(row)}`,
        ),
      ],
      remedy: advice`Do not stop ${name}. Replace the monitor: ${rebuild}${joinFixes(stops, '')}`,
    },
  ];
}

function startup(evidence: Evidence): readonly RuleFinding[] {
  const {monitor} = evidence;
  if (monitor?.current !== true) return [];
  const up = monitor.reading.uptimeSeconds + monitor.ageSeconds;
  const grace = monitor.reading.settings.startupGracePeriod / 1000;
  if (up >= grace) return [];
  return [
    {
      code: 'monitor-startup',
      severity: 'info',
      node: null,
      title: `the monitor started ${duration(up)} ago: no failover for another ${duration(grace - up)}`,
      evidence: [`pgautofailover.startup_grace_period ${duration(grace)}`],
      remedy: 'Wait until then',
    },
  ];
}

/** R22: the monitor knows no node. Either the monitor is new, or the configuration names the wrong formation. */
function empty(evidence: Evidence): readonly RuleFinding[] {
  const {monitor, snapshot} = evidence;
  if (monitor?.current !== true || monitor.reading.nodes.length > 0) return [];
  return [
    {
      code: 'R22',
      severity: 'critical',
      node: null,
      title: `the monitor knows no node in formation ${snapshot.cluster.formation}`,
      evidence: [`monitor: version ${monitor.reading.version}, no row for this formation`],
      remedy:
        'Check the name of the formation in the configuration. If the monitor has lost its data, register the nodes again, the primary first: :explain R22 says how. If the cluster is new: create its nodes',
    },
  ];
}

function strangers(evidence: Evidence): readonly RuleFinding[] {
  if (evidence.monitor?.current !== true) return [];
  // A configured container that is not identified yet may turn out to be the registered node.
  if (evidence.nodes.some(node => node.row === undefined && !node.identified)) return [];
  return evidence.nodes
    .filter(node => node.row !== undefined && !node.configured && node.row.assignedState !== 'dropped')
    .map(node => ({
      code: 'not-configured',
      severity: 'info',
      node: node.name,
      title: `${node.name} is registered with the monitor, but is not in the configuration`,
      evidence: [`registered as ${node.row?.host ?? '?'}:${node.row?.port ?? '?'}`],
      remedy: 'Add its host to the configuration: pgaf then sees its container, its log and its PostgreSQL',
    }));
}

function unregistered(evidence: Evidence): readonly RuleFinding[] {
  if (evidence.monitor?.current !== true || evidence.monitor.reading.nodes.length === 0) return [];
  const registered = evidence.nodes.filter(node => node.row !== undefined);
  const known = fewNames(registered.map(node => node.name)) || 'no node';
  return evidence.nodes
    .filter(node => node.row === undefined && node.identified)
    .map(node => {
      const open = isOpen(node) && !isOfAnotherCluster(node, evidence);
      return {
        code: open ? ('R20' as const) : ('not-registered' as const),
        severity: open ? ('critical' as const) : ('warning' as const),
        node: node.name,
        title: open
          ? `${node.name} accepts writes, but the monitor has no node of this name`
          : `${node.name} is in the configuration, but the monitor does not know it`,
        evidence: [`the monitor knows ${known}`, ...(node.problem === undefined ? [] : [node.problem.message])],
        remedy: open
          ? strayFix(node, registered)
          : advice`Bring it back: ${fixAction('rejoin', node.name)}. If it left for good, take it out of the configuration`,
      };
    });
}

/** The fix for an unregistered node that accepts writes. It may be the primary under another name, so stop it only if another one exists. */
function strayFix(node: NodeEvidence, registered: readonly NodeEvidence[]): Fix {
  // Compare only nodes with the same system identifier, because each group has its own primary.
  const system = node.postgres?.systemIdentifier;
  const primary = registered.find(each => isOpen(each) && each.postgres?.systemIdentifier === system);
  if (primary === undefined) {
    return `Do not stop it: it may be the primary under another name. Compare the addresses of \`pg_autoctl show state\` with the configuration`;
  }
  const stop = fixCommand(node.host?.name, `docker stop ${containerWord(node)}`);
  return advice`${primary.name} is the primary. Stop ${node.name} before an application writes to it: ${stop}`;
}

function isOpen({postgres}: NodeEvidence): boolean {
  return postgres !== undefined && !postgres.inRecovery && !postgres.readOnly;
}
