import {duration} from '../../text/duration.ts';
import {fewNames} from '../../text/words.ts';
import {runningUpgrade} from '../analysis/upgrade.ts';
import type {Assessment, Finding, HealthStatus, NodeAssessment} from '../assessment.ts';
import {finishFix} from '../fixes/finished-fix.ts';
import {advice, asConditional, type Fix, fixAction, pgafCommand} from '../fixes/fix.ts';
import {current, latest} from '../sample.ts';
import type {Container, HostSnapshot, Snapshot} from '../snapshot.ts';

const fix =
  'Press B, or run `pgaf bootstrap`: it checks the hosts, shows its plan and asks. If the cluster exists, correct the names of its containers in the configuration';

export const notCreated: HealthStatus = {level: 'unknown', words: 'not created'};

/** If Docker answers on every host and has no container of a cluster, reports that the cluster can be created instead of an outage. */
export function orNothingCreated(snapshot: Snapshot, assessment: Assessment, now: number): Assessment {
  if (!hasEmptyHosts(snapshot)) return assessment;
  const loss = lossOf(snapshot, now);
  if (loss !== undefined) return allLost(snapshot, assessment, loss);
  const {hasArchive} = snapshot.cluster;
  const {verdict, nodes} = assessment;
  const finding: Finding = {
    code: 'container-missing',
    severity: 'info',
    node: null,
    title: `Docker on ${fewNames(snapshot.hosts.map(host => host.name))} has no container of pg_auto_failover`,
    evidence: hasArchive ? ['pgaf cannot read the archive from empty VMs'] : [],
    ...finishFix(
      hasArchive
        ? advice`If the cluster has existed, restore the archive: ${pgafCommand('restore', 'latest')}. ${fix}`
        : fix,
    ),
  };
  return {
    verdict: {
      ...verdict,
      level: 'down',
      writable: false,
      toleratesFailures: 0,
      isCreated: false,
      summary: hasArchive
        ? 'a new cluster: press B. A lost one: `pgaf restore latest`'
        : 'nothing is created yet: press B, or run `pgaf bootstrap`',
    },
    nodes: nodes.map(
      (node): NodeAssessment => ({...node, condition: notCreated, error: node.error && {...node.error, remedy: fix}}),
    ),
    findings: [finding],
  };
}

/** What is left of a cluster that has existed. `summary` follows the words that it is gone. */
type ClusterLoss = {summary: string; evidence: string; remedy: Fix};

const survivingData =
  'It refuses if a volume still has data: `pgaf bootstrap` then starts the cluster with that data, which is newer';

/** Undefined if nothing proves that the cluster has existed. An archive in the configuration does not, because a first user has that too. */
function lossOf(snapshot: Snapshot, now: number): ClusterLoss | undefined {
  const {cluster, newestBackup, localBackups, monitor} = snapshot;
  const hasBackup = typeof newestBackup === 'number' || localBackups !== undefined;
  if (!hasBackup && cluster.hasExisted !== true && latest(monitor) === undefined) return undefined;
  const restore = asConditional(fixAction('restore', 'latest'));
  if (cluster.hasArchive)
    return {
      summary: 'Restore its archive: `pgaf restore latest`',
      evidence: 'the configuration has its WAL archive',
      remedy: advice`Restore the archive: ${restore}. ${survivingData}`,
    };
  if (typeof newestBackup === 'number') {
    const age = duration((now - newestBackup) / 1000);
    return {
      summary: `Its backup is ${age} old: \`pgaf restore latest\``,
      evidence: `pgaf knows a backup of it that is ${age} old`,
      remedy: advice`Restore the backup: ${restore}. ${survivingData}`,
    };
  }
  return {
    summary: 'No backup with data is on this machine',
    evidence: backupsLeft(snapshot),
    remedy: advice`If a VM still has a backup, as \`pgaf backup list\` shows: ${pgafCommand('restore', 'latest')}. If you keep one elsewhere: ${pgafCommand('restore', 'DIRECTORY')}. Otherwise \`pgaf bootstrap\` creates the cluster again, empty unless a volume still has data`,
  };
}

function backupsLeft({localBackups}: Snapshot): string {
  if (localBackups === undefined) return 'this machine has no backup of it';
  const {failed} = localBackups;
  return failed === undefined
    ? 'this machine has only the backup of the bootstrap, which is empty'
    : `the backup ${failed.name} has failed its test restore`;
}

/** The assessment for empty hosts on which the cluster once existed. */
function allLost({hosts, cluster}: Snapshot, {verdict, nodes}: Assessment, loss: ClusterLoss): Assessment {
  const finding: Finding = {
    code: 'container-missing',
    severity: 'critical',
    node: null,
    title: `${cluster.name} has existed, and Docker on ${fewNames(hosts.map(host => host.name))} has no container of it`,
    evidence: [loss.evidence],
    ...finishFix(loss.remedy),
  };
  const {change: _change, countdown: _countdown, resumesInSeconds: _seconds, ...rest} = verdict;
  return {
    verdict: {
      ...rest,
      level: 'down',
      writable: false,
      toleratesFailures: 0,
      summary: `the cluster is gone. ${loss.summary}`,
    },
    nodes: nodes.map(
      (node): NodeAssessment => ({...node, error: node.error && {...node.error, remedy: finding.remedy}}),
    ),
    findings: [finding],
  };
}

/** The assessment while a bootstrap is creating the cluster. Parts that are still missing do not count as an outage. */
export function asBeingCreated({verdict, nodes}: Assessment): Assessment {
  const summary = 'the cluster is being created';
  return {
    verdict: {...verdict, level: 'changing', isCreated: false, summary},
    nodes: nodes.map(node => ({
      ...node,
      condition: node.condition.level === 'good' ? node.condition : notCreated,
      error: null,
    })),
    findings: [],
  };
}

/** Whether no cluster exists yet. Every host must answer and have no such container, and the monitor must never have answered. */
export function isNothingCreated(snapshot: Snapshot): boolean {
  return hasEmptyHosts(snapshot) && latest(snapshot.monitor) === undefined;
}

/** A monitor that answers outranks an older list of containers. */
function hasEmptyHosts(snapshot: Snapshot): boolean {
  const {hosts, monitor} = snapshot;
  return (
    runningUpgrade(snapshot) === undefined &&
    hosts.some(host => host.monitor !== undefined) &&
    hosts.some(host => host.node !== undefined) &&
    current(monitor) === undefined &&
    hosts.every(host => {
      const containers = current(host.link) === undefined ? undefined : current(host.containers);
      return containers !== undefined && !containers.some(container => mayBeOfCluster(container, host));
    })
  );
}

/** Whether a container may belong to the cluster. The name alone does not decide, because the configuration may have a wrong one. */
function mayBeOfCluster({name, image, making, isTemporary}: Container, {node, monitor}: HostSnapshot): boolean {
  const isNamed = name === node?.container || name === monitor?.container;
  return (
    isNamed ||
    making?.command === 'create' ||
    making?.command === 'run' ||
    (isTemporary === undefined && /auto.?failover|^pgaf-postgres:/i.test(image))
  );
}
