import type {Evidence} from '../../analysis/evidence.ts';
import {type GroupNode, isReporting} from '../../analysis/group.ts';
import {partitionedHost} from '../../analysis/hosts/network-partition.ts';
import {hasStandbys} from '../../analysis/monitor/outdated-monitor.ts';
import {commitsWait, synchronousReplication} from '../../analysis/replication/synchronous.ts';
import {isBeingDemoted} from '../../analysis/replication/writable.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {containerWord} from '../../fixes/exec-command.ts';
import {advice, asSentence, type Fix, type FixStep, fixCommand, joinFixes} from '../../fixes/fix.ts';
import {fixToRestoreNode} from '../../fixes/restore-node.ts';
import {nodeFacts} from '../../verdict/node-facts.ts';

/** Reports a split brain (R29): several nodes provably accept writes, or one node accepts writes that should not. */
export function splitFindings(evidence: Evidence, {group}: GroupSituation): readonly RuleFinding[] {
  const stray = group.nodes.filter(
    node =>
      node !== group.primary &&
      node.gone === null &&
      node.postgres !== undefined &&
      !node.postgres.inRecovery &&
      !node.postgres.readOnly &&
      // The next primary accepts writes a moment before the monitor has heard of it.
      node.row?.assignedState !== 'stop_replication' &&
      node.row?.assignedState !== 'wait_primary' &&
      // A node whose commits wait acknowledges none, so none can be lost. A running pg_autoctl stops such a node soon.
      !(hasKeeper(evidence, node, group) && commitsWait(synchronousReplication(node, group.nodes))),
  );
  if (group.open.length > 1) {
    const names = group.open.map(node => node.name);
    const primary = group.primary?.name;
    const wrong = names.filter(name => name !== primary);
    return [
      {
        code: 'R29',
        severity: 'critical',
        node: wrong[0] ?? null,
        title: `split-brain: ${names.join(' and ')} accept writes`,
        evidence: group.open.flatMap(node => nodeFacts(evidence, node)),
        remedy:
          primary === undefined
            ? 'Find out to which one the application writes, and stop the other: docker stop'
            : advice`${primary} is the primary. Stop ${wrong.join(' and ')} at once, and keep its data, which has commits of its own: ${joinFixes(
                group.open.filter(node => node.name !== primary).map(node => [stopCommand(node)]),
                '; ',
              )}`,
      },
    ];
  }
  // Without the monitor, a primary that answers late or has a full disk is not known as the primary.
  if (group.primary === undefined && !group.monitorCurrent) return [];
  return [...unfenced(evidence, group), ...strayFindings(evidence, group, stray)];
}

/** Whether a node's pg_autoctl reports, or is only isolated by the network. Such a pg_autoctl stops PostgreSQL within the demote timeout. */
function hasKeeper(evidence: Evidence, node: GroupNode, {settings}: GroupSituation['group']): boolean {
  const isCutOff = partitionedHost(node, evidence) !== undefined;
  return isReporting(node) || (isCutOff && (node.stateAge ?? 0) * 1000 < settings.primaryDemoteTimeout);
}

/** Reports an old primary that was never seen to stop, although a new primary exists. Its keeper or its machine is gone. */
function unfenced(evidence: Evidence, group: GroupSituation['group']): readonly RuleFinding[] {
  if (group.primary?.proof.writable !== true) return [];
  return group.nodes
    .filter(node => node !== group.primary && node.proof.writable === null && node.proof.source === 'monitor')
    .filter(node => node.row !== undefined && isBeingDemoted(node.row) && !isReporting(node))
    .map(node => ({
      code: 'not-fenced',
      severity: 'warning',
      node: node.name,
      title: `${node.name} may still accept writes: nothing shows that it has stopped`,
      evidence: nodeFacts(evidence, node),
      remedy: advice`${asSentence(asStandby(node))}. It then follows ${group.primary?.name ?? 'the new primary'} automatically. Until then, make sure that no application reaches it`,
    }));
}

/** The fix that makes an old primary follow the new one. A running container is restarted: pg_autoctl or PostgreSQL in it hangs or has died. */
function asStandby(node: GroupNode): Fix {
  const {host, container, containerCurrent, gone} = node;
  const hangs = containerCurrent && gone === null && container?.state === 'running';
  return hangs ? [fixCommand(host?.name, `docker restart ${container.name}`)] : fixToRestoreNode(node);
}

function strayFindings(
  evidence: Evidence,
  group: GroupSituation['group'],
  stray: readonly GroupNode[],
): readonly RuleFinding[] {
  // A running keeper stops its PostgreSQL within seconds. A dead keeper never stops it.
  const lasting = stray.filter(node => (node.stateAge ?? 0) > (hasKeeper(evidence, node, group) ? 10 : 2));
  return lasting.map(node => ({
    code: 'not-fenced',
    severity: 'critical',
    node: node.name,
    title: `${node.name} still accepts writes, although it is not the primary`,
    evidence: nodeFacts(evidence, node),
    remedy: isTheOnlyPrimary(node, group)
      ? 'Do not stop it: the standbys follow it, and no other node accepts writes. Compare the states that the monitor assigns: :explain R41'
      : advice`Its commits will be lost. Stop it: ${stopCommand(node)}`,
  }));
}

/** Whether stopping this node would stop the cluster: a standby streams from it, and the monitor's primary is a standby too. */
function isTheOnlyPrimary(node: GroupNode, {nodes, primary}: GroupSituation['group']): boolean {
  const isAlone = nodes.every(each => each === node || each.postgres?.inRecovery !== false);
  return isAlone && hasStandbys(node.postgres) && primary?.postgres?.inRecovery === true;
}

function stopCommand(node: GroupNode): FixStep {
  return fixCommand(node.host?.name, `docker stop ${containerWord(node)}`);
}
