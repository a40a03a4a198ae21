import {duration} from '../../text/duration.ts';
import {fewNames} from '../../text/words.ts';
import {upgradeUnderWay} from '../analysis/upgrade.ts';
import type {Assessment, Condition, Finding, NodeAssessment} from '../assessment.ts';
import {current, latest} from '../sample.ts';
import type {Container, HostSnapshot, Snapshot} from '../snapshot.ts';

const remedy =
  'Press B, or run `pgaf bootstrap`: it checks the hosts, shows its plan and asks. If the cluster exists, correct the names of its containers in the configuration';

const notCreated: Condition = {level: 'unknown', words: 'not created'};

/** If Docker answers on every host and has no container of a cluster, reports that the cluster can be created instead of an outage. */
export function orNothingCreated(snapshot: Snapshot, assessment: Assessment, now: number): Assessment {
  if (!isNothingCreated(snapshot)) return assessment;
  if (typeof snapshot.newestBackup === 'number')
    return allLost(snapshot, assessment, (now - snapshot.newestBackup) / 1000);
  const {verdict, nodes} = assessment;
  const finding: Finding = {
    code: 'container-missing',
    severity: 'info',
    node: null,
    title: `Docker on ${fewNames(snapshot.hosts.map(host => host.name))} has no container of pg_auto_failover`,
    evidence: [],
    remedy,
  };
  return {
    verdict: {
      ...verdict,
      level: 'down',
      writable: false,
      toleratesFailures: 0,
      isCreated: false,
      summary: 'nothing is created yet: press B, or run `pgaf bootstrap`',
    },
    nodes: nodes.map(
      (node): NodeAssessment => ({...node, condition: notCreated, error: node.error && {...node.error, remedy}}),
    ),
    findings: [finding],
  };
}

/** The assessment for empty hosts when a local backup proves that the cluster once existed. */
function allLost({hosts, cluster}: Snapshot, {verdict, nodes}: Assessment, ageSeconds: number): Assessment {
  const restore = 'pgaf restore latest';
  const advice = `Restore the backup: \`${restore}\`. It refuses if a volume still has data: \`pgaf bootstrap\` then starts the cluster with that data, which is newer`;
  const finding: Finding = {
    code: 'container-missing',
    severity: 'critical',
    node: null,
    title: `${cluster.name} has existed, and Docker on ${fewNames(hosts.map(host => host.name))} has no container of it`,
    evidence: [`this machine has a backup of it that is ${duration(ageSeconds)} old`],
    remedy: advice,
  };
  return {
    verdict: {
      ...verdict,
      level: 'down',
      writable: false,
      toleratesFailures: 0,
      summary: `the cluster is gone. Its backup is ${duration(ageSeconds)} old: \`${restore}\``,
    },
    nodes: nodes.map((node): NodeAssessment => ({...node, error: node.error && {...node.error, remedy: advice}})),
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
  const {hosts, monitor} = snapshot;
  return (
    upgradeUnderWay(snapshot) === undefined &&
    hosts.some(host => host.monitor !== undefined) &&
    hosts.some(host => host.node !== undefined) &&
    latest(monitor) === undefined &&
    hosts.every(host => {
      const containers = current(host.link) === undefined ? undefined : current(host.containers);
      return containers !== undefined && !containers.some(container => mayBeOfCluster(container, host));
    })
  );
}

/** Whether a container may belong to the cluster. The name alone does not decide, because the configuration may have a wrong one. */
function mayBeOfCluster({name, image, making}: Container, {node, monitor}: HostSnapshot): boolean {
  const isNamed = name === node?.container || name === monitor?.container;
  return (
    isNamed ||
    making?.command === 'create' ||
    making?.command === 'run' ||
    /auto.?failover|^pgaf-postgres:/i.test(image)
  );
}
