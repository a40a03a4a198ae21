import type {Action, Check, FunctionStep, Plan, Progress, Situation, Step} from '../../actions/action.ts';
import {isNotReadOnly} from '../../actions/checks/availability.ts';
import {check, warning} from '../../actions/checks/check.ts';
import {containersIdentity} from '../../actions/checks/identity.ts';
import {otherFormations} from '../../actions/members/member-locations.ts';
import {byExitStatus} from '../../actions/run/by-exit-status.ts';
import {lockNames} from '../../cluster/planned-work.ts';
import type {ArchiveBackups} from '../../cluster/readings/backups/backup-readings.ts';
import {latest} from '../../cluster/sample.ts';
import {dockerOn} from '../../docker/container-command.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {duration} from '../../text/duration.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {ClusterRemains} from '../survey/host/remains.ts';
import {removalSteps} from '../watchers/remove-watchers.ts';
import {bootstrapAction} from './bootstrap-action.ts';

/** The copies of a cluster's data that a teardown does not delete. `archive` is absent if the cluster does not archive its WAL. */
export type SurvivingCopies = {
  backup?: {at: number; place: string} | undefined;
  archive?: Outcome<ArchiveBackups> | undefined;
};

/**
 * Deletes a cluster with its data, passwords and files, host by host. The monitor's host is last. An unreachable host keeps its part of the cluster
 * until the same command is run again.
 */
export function teardown(
  cluster: DesiredCluster,
  remains: readonly ClusterRemains[],
  copies: SurvivingCopies = {},
  removeTimer?: FunctionStep['work'],
): Action {
  return bootstrapAction(
    {
      id: 'bootstrap-teardown',
      usage: 'teardown CLUSTER',
      title: 'Teardown',
      help: 'delete a cluster with all its data',
      tier: 'destructive',
    },
    {
      available: isNotReadOnly,
      preflight: situation => [...checksOf(situation, remains), hasCopy(cluster, copies)],
      plan: situation => plan(situation, cluster, remains, copies, removeTimer),
      verify(_before, _now, steps) {
        const progress = byExitStatus(steps);
        if (progress.state !== 'done') return progress;
        const message = [`${cluster.name} was deleted from every host that answered`, ...leftLines(cluster, remains)];
        const isWhole = remains.every(({unreachable}) => unreachable === undefined);
        return {state: isWhole ? 'done' : 'unchanged', message: message.join('\n')};
      },
      identity: containersIdentity,
      lockName: lockNames.teardown(cluster.name),
    },
    `Teardown of ${cluster.name}`,
  );
}

/** Lists what a teardown leaves on each host, one line per item. The line of an unreachable host says how to finish the teardown. */
export function leftLines({name}: DesiredCluster, remains: readonly ClusterRemains[]): readonly string[] {
  return remains.flatMap(({host, unreachable, strange}) =>
    unreachable === undefined
      ? strange.map(what => `${host} keeps ${what}`)
      : [
          `nothing of ${name} was deleted on ${host}: ${unreachable.message}; run the same command again when it is back`,
        ],
  );
}

function checksOf({assessment, snapshot}: Situation, remains: readonly ClusterRemains[]): readonly Check[] {
  const away = remains.filter(({unreachable}) => unreachable !== undefined).map(({host}) => host);
  const {writable} = assessment.verdict;
  const reading = latest(snapshot.monitor)?.value;
  const others = reading === undefined ? [] : otherFormations(reading);
  const foreign = remains.find(({owner}) => owner !== undefined);
  return [
    ...(foreign === undefined
      ? []
      : [
          check('owner', false, 'this account owns the files of the cluster', '', {
            fault: `the files on ${foreign.host} belong to ${foreign.owner}, and would stay`,
            remedy: `connect as ${foreign.owner}`,
          }),
        ]),
    ...(others.length === 0 ? [] : [monitorIsShared(others.join(' and '))]),
    warning(
      'unused',
      writable !== true,
      'nobody writes to it any more',
      writable === true ? 'it accepts writes' : 'it accepts no writes',
      {fault: 'the cluster accepts writes now, and all of its data will be deleted'},
    ),
    warning(
      'reachable',
      away.length === 0,
      'every host can be reached',
      away.length === 0 ? remains.map(({host}) => host).join(', ') : away.join(', '),
      {fault: `${away.join(' and ')} cannot be reached: nothing is deleted there`},
    ),
  ];
}

function monitorIsShared(others: string): Check {
  const wrong = {
    fault: `${others} has nodes on the same monitor, which would be deleted`,
    remedy: 'drop those nodes first, or delete the containers of this cluster yourself and keep the monitor',
  };
  return {...check('other-formations', false, 'the monitor serves only this formation', others, wrong), absolute: true};
}

function hasCopy({name}: DesiredCluster, {backup, archive}: SurvivingCopies): Check {
  const inArchive = archive?.ok === true && typeof archive.value.newestAt === 'number';
  const places = [...(backup === undefined ? [] : [backup.place]), ...(inArchive ? ['the archive'] : [])];
  return warning('backup', places.length > 0, 'a backup of its data is left', places.join(' and ') || 'none is known', {
    fault: `pgaf knows no backup of ${name}: nothing of its data would be left`,
    remedy: 'to keep a copy, type first: pgaf backup',
  });
}

function backupLine(backup: SurvivingCopies['backup'], now: number): string {
  return backup === undefined
    ? 'this machine has no backup of it'
    : `the last backup stays, and lacks the commits of the last ${duration((now - backup.at) / 1000)}: ${backup.place}`;
}

function archiveLine(archive: Outcome<ArchiveBackups>, now: number): string {
  if (!archive.ok)
    return `its WAL archive stays, but pgaf could not read whether it has a backup: ${archive.problem.message}`;
  const {value} = archive;
  if (value.tool === 'other') return 'its WAL archive stays; pgaf cannot tell whether it has a backup';
  return value.newestAt === null
    ? `its WAL archive stays, but has no backup, so nothing can be restored from it: ${value.status}`
    : `the archive ${value.stanza} of pgBackRest stays, with a backup of ${duration((now - value.newestAt) / 1000)} ago and the WAL since; WAL that is not archived yet is lost`;
}

function plan(
  {docker, now}: Situation,
  cluster: DesiredCluster,
  remains: readonly ClusterRemains[],
  {backup, archive}: SurvivingCopies,
  removeTimer: FunctionStep['work'] | undefined,
): Plan {
  const {name, monitor} = cluster;
  const ofWatchers = remains.flatMap(({host, watcher}) =>
    watcher === undefined ? [] : removalSteps(cluster, watcher, dockerOn(docker, host)),
  );
  const monitorLast = remains.toSorted((a, b) => Number(a.host === monitor.host) - Number(b.host === monitor.host));
  return {
    meaning: [
      `deletes every container of ${name}, its volumes with all data, its passwords and its files, permanently`,
      backupLine(backup, now),
      ...(archive === undefined ? [] : [archiveLine(archive, now)]),
      ...(removeTimer === undefined
        ? []
        : ['removes the timer of the daily copy here; after a restore, type `pgaf backup fetch` again']),
    ],
    steps: [
      ...monitorLast
        .flatMap(each => stepsOn(each, dockerOn(docker, each.host)))
        .map((step, index) => (index === 0 && step.host !== monitor.host ? {...step, until: lockWasSeen} : step)),
      // The watchers go last, so that they can report the teardown.
      ...(ofWatchers.length === 0
        ? []
        : [{kind: 'wait', host: monitor.host, until: lockWasSeen} satisfies Step, ...ofWatchers]),
      ...(removeTimer === undefined
        ? []
        : [
            {kind: 'function', host: '', title: 'remove the timer of the daily copy', work: removeTimer} satisfies Step,
          ]),
    ],
    later: leftLines(cluster, remains),
    confirmation: 'teardown',
    usualSeconds: 10,
    budgetSeconds: 600,
  };
}

/** `pgaf serve` has to read the lock of the teardown while the monitor still runs. Otherwise it reports an outage. */
function lockWasSeen(before: Situation, now: Situation): Progress {
  return now.now - before.now >= 3000
    ? {state: 'done', message: 'the teardown is announced'}
    : {state: 'pending', waitingFor: 'pgaf serve to notice the teardown'};
}

function stepsOn(
  {host, containers, volumes, networks, folder, files}: ClusterRemains,
  docker: readonly string[],
): readonly Step[] {
  const remove = (what: readonly string[], words: readonly string[]): readonly Step[] =>
    what.length === 0 ? [] : [{kind: 'command', host, argv: [...docker, ...words, ...what]}];
  const script = 'folder=$1 && shift && rm -rf "$@" && { rmdir "$folder" 2>/dev/null || :; }';
  return [
    ...remove(containers, ['rm', '--force', '--volumes']),
    ...remove(volumes, ['volume', 'rm']),
    ...remove(networks, ['network', 'rm']),
    ...(files.length === 0
      ? []
      : [
          {
            kind: 'command',
            host,
            argv: ['sh', '-c', script, 'remove', folder, ...files.map(file => `${folder}/${file}`)],
          } satisfies Step,
        ]),
  ];
}
