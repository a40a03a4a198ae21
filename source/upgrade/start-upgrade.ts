import type {Action, Check, Situation, Step} from '../actions/action.ts';
import {monitorOf} from '../actions/checks/cluster-facts.ts';
import {imageIdentityOn} from '../bootstrap/apply/ensure-image.ts';
import {composeFile} from '../bootstrap/files/compose-file.ts';
import {hostsOf} from '../bootstrap/files/desired-cluster.ts';
import type {UpgradeRecord} from '../bootstrap/files/upgrade-record.ts';
import {currentTimeouts} from '../bootstrap/survey/current-timeouts.ts';
import {ownPriority} from '../cluster/analysis/failover/candidate-priority.ts';
import {roundOf} from '../cluster/readings/notes/upgrade-note.ts';
import type {MonitorReading} from '../cluster/servers/monitor-reading.ts';
import {choiceOf} from '../config/schema/failover-schema.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {size} from '../text/size.ts';
import {monitorAdditionsCheck} from './monitor-additions.ts';
import {joinRemainingNodes} from './parts/joining.ts';
import {recordStep} from './parts/notes.ts';
import {preparationSteps} from './parts/preparation.ts';
import {stoppingSteps} from './parts/stopping.ts';
import {directions, switchingSteps} from './parts/switching.ts';
import {unlessDone} from './parts/unfinished.ts';
import {dockerOf, nodesAround, type UpgradeHosts} from './parts/upgrade-hosts.ts';
import {obstaclesIn, readFacts} from './rehearsal/facts.ts';
import {hostsWithImage, type UpgradeTarget} from './rehearsal/new-image.ts';
import {formatPause} from './rehearsal/pause.ts';
import {lastRehearsal} from './rehearsal/stored-rehearsal.ts';
import {runRollback} from './rollback.ts';
import {nodeContainers, upgradePart} from './upgrade-context.ts';
import {
  awayFromMonitorCheck,
  backedUpCheck,
  demand,
  describedChecks,
  healthChecks,
  lackOfDiskSpace,
  rehearsedCheck,
} from './upgrade-guards.ts';

/** The upgrade of a cluster that runs its old version, with all checks. */
export async function startUpgrade(
  site: UpgradeHosts,
  target: UpgradeTarget,
  signal: AbortSignal,
): Promise<Outcome<Action>> {
  const {work, found} = site;
  const {cluster} = found;
  const places = await nodeContainers(work);
  if (!places.ok) return places;
  const read = await readFacts(places.value.primary, signal);
  if (!read.ok) return read;
  const facts = read.value;
  const reading = monitorOf(work.situation());
  const host = work.collector.host(cluster.monitor.host);
  if (reading === undefined || host === undefined)
    return bad('postgres-down', 'the monitor does not answer', {remedy: '`pgaf status` shows what is wrong'});
  if (facts.major >= target.major) return bad('configuration', `the cluster runs PostgreSQL ${facts.major} already`);
  if (target.image === cluster.image)
    return bad('configuration', `the configuration has ${target.image} already`, {
      remedy: 'write the image that the cluster runs there; the upgrade then changes it',
    });
  const additions = await monitorAdditionsCheck(
    {...cluster.monitor, host, docker: dockerOf(site, cluster.monitor)},
    signal,
  );
  if (!additions.ok) return additions;
  const rehearsed = await lastRehearsal(cluster.name);
  const imageOn = (host: string) => imageIdentityOn(work.collector.host(host), dockerOf(site, {host}), target.image);
  const images = await Promise.all(hostsOf(cluster).map(async host => [host, await imageOn(host)] as const));
  const [owner, ...owners] = rehearsed === undefined ? [] : hostsWithImage(new Map(images), rehearsed.imageId);
  const record = firstRecord(site, reading, places.value.primary.node.container, {
    old: {major: facts.major, image: cluster.image},
    new: target,
  });
  const checks = [
    rehearsedCheck(rehearsed, facts, target, {hasImage: owner !== undefined, now: work.situation().now}),
    await backedUpCheck(site, facts),
    ...describedChecks(site),
    additions.value,
    awayFromMonitorCheck(cluster, record.first),
    ...obstaclesIn(facts).map(
      (obstacle, index): Check => ({
        id: `obstacle-${index}`,
        result: 'fail',
        title: 'nothing blocks the upgrade',
        evidence: obstacle,
        fault: obstacle,
        absolute: true,
      }),
    ),
    demand(
      'room',
      'the standbys have disk space for both versions',
      lackOfDiskSpace(found, nodesAround(site, record).others, facts.bytes),
      'free disk space, or add a disk',
    ),
  ];
  const health = (situation: Situation) => healthChecks(situation, cluster, record.first);
  const {name} = cluster;
  const title = `Upgrade to PostgreSQL ${target.major}`;
  const preparation = preparationSteps(
    site,
    record,
    [owner ?? places.value.standby.node.host, ...owners],
    facts.superuser,
  );
  const meaning = [
    `writes stop${rehearsed === undefined ? '' : ` for ${formatPause(rehearsed.seconds)}`}, and every connection closes`,
    `pg_upgrade converts the data of ${record.first}, and a new monitor starts`,
    `then ${record.first} is alone, without failover, until the standbys have copied ${size(facts.bytes)}`,
    `the standbys keep their data of PostgreSQL ${facts.major}: \`pgaf upgrade --back\` returns to it`,
    'after an interruption, type `pgaf upgrade`',
  ];
  const steps = [
    ...preparation,
    ...stoppingSteps(site, record, facts.superuser, () => undefined),
    ...recordStep(site, {...record, phase: 'switching'}),
    ...switchingSteps(site, record, directions.forward),
  ];
  return good({
    ...upgradePart({name, title, steps, meaning, message: ''}),
    preflight: situation => [...checks, ...health(situation)],
    async conduct(parts) {
      const prepared = await parts.perform(
        upgradePart({name, title: 'Preparation of the upgrade', steps: preparation, message: ''}),
      );
      if (prepared.kind !== 'done') return {kind: 'failed', message: `${prepared.message}\nNo server was stopped.`};
      const stopped = {...record, stoppedAt: new Date(work.situation().now).toISOString()};
      let isPastReturn = false;
      const changeover = [
        {
          kind: 'wait',
          host: '',
          title: 'check the cluster again',
          prepares: true,
          preflight: health,
        } satisfies Step,
        ...stoppingSteps(site, stopped, facts.superuser, () => {
          isPastReturn = true;
        }),
        ...recordStep(site, {...stopped, phase: 'switching'}),
        ...switchingSteps(site, stopped, directions.forward),
      ];
      const changed = await parts.perform(upgradePart({name, title, steps: changeover, message: ''}));
      if (changed.kind === 'done') return joinRemainingNodes(site, stopped, directions.forward, parts);
      if (changed.kind === 'refused') return changed;
      return isPastReturn || parts.signal.aborted
        ? unlessDone(site, changed)
        : runRollback(site, stopped, changed.message, parts);
    },
  });
}

function firstRecord(
  {found, records}: UpgradeHosts,
  reading: MonitorReading,
  first: string,
  versions: Record<'old' | 'new', UpgradeTarget>,
): UpgradeRecord {
  const {inPlaceOf: _inPlaceOf, ...cluster} = found.cluster;
  const nodes = Object.fromEntries(
    reading.nodes.map(({name, candidatePriority, replicationQuorum}) => [
      name,
      {candidatePriority: ownPriority(candidatePriority), replicationQuorum},
    ]),
  );
  const timeouts = currentTimeouts(cluster.nodes, found.surveys, reading);
  const withFiles = (version: UpgradeTarget) => {
    const desired = {
      ...cluster,
      image: version.image,
      nodes: cluster.nodes.map(node => ({...node, ...nodes[node.container]})),
    };
    return {
      ...version,
      files: Object.fromEntries(
        [cluster.monitor, ...cluster.nodes].map(({host, container}) => [container, composeFile(desired, host)]),
      ),
    };
  };
  return {
    format: 1,
    phase: 'stopping',
    ...(records.size > 0 && {round: Math.max(...[...records.values()].map(roundOf)) + 1}),
    old: withFiles(versions.old),
    new: withFiles(versions.new),
    first,
    stoppedAt: new Date(0).toISOString(),
    numberSyncStandbys: reading.formation.numberSyncStandbys,
    nodes,
    ...(timeouts && {failover: choiceOf(timeouts)}),
  };
}
