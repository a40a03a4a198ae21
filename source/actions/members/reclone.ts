import {current} from '../../cluster/sample.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {describeSwitchoverCost} from '../../cluster/writes/usual-switchover.ts';
import {baseBackupProbeScript} from '../../postgres/damage-reading.ts';
import type {ActionKind, Check, Plan, Situation, Step} from '../action.ts';
import {allOf, containerIsInspected, mayChange, monitorAnswers} from '../checks/availability.ts';
import {check, warning} from '../checks/check.ts';
import {
  isReachable,
  locateServer,
  monitorOf,
  nameWithoutRow,
  nodeIn,
  primaryOf,
  type ServerLocation,
} from '../checks/cluster-facts.ts';
import {monitorIsFresh, noTransitionInProgress, withMonitor} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {staysPrimaryAlone} from '../checks/missing-standby.ts';
import {noStalePidfile} from '../checks/stale-pidfile.ts';
import {inContainer} from '../commands.ts';
import {noteDamageSteps} from '../note-damage.ts';
import {copyGuards, primaryCanBeCopied} from '../setup/copy-guards.ts';
import {withoutSetup} from '../setup/setup-guards.ts';
import {noteSettingsSteps, restoreSettingsSteps} from './former-settings.ts';
import {hasPrimaryToFollow, joiningGuards, joiningSteps, primarySettles} from './joining.ts';
import {forgetSteps, isStopped, isUnregistered, leavingGuards, leavingSteps, stopContainer} from './leaving.ts';
import {checkFolders, clearData, deleteAside, forgetCreation} from './old-data.ts';
import {hasRejoined} from './rejoined.ts';
import {sourceSwitchover, sourceSwitchoverGuards, sourceSwitchoverSteps} from './sound-source.ts';

/**
 * Replaces the data of a standby that can no longer follow with a new copy from the primary (R25, R28). The node is dropped, PGDATA is moved aside,
 * and the node joins again. The old data is deleted once the new copy streams. The node's configuration file is kept, because it may hold settings
 * that no command line has: the replication password, changed timeouts.
 */
export const reclone: ActionKind = {
  id: 'reclone',
  usage: 'reclone NODE [--delete-first]',
  title: 'Re-clone',
  help: 'copy the data of a standby from the primary again. --delete-first: no disk space for two copies',
  tier: 'destructive',
  of: ({node: name, options = []}) => ({
    kind: reclone,
    writesFiles: true,
    request: {...(name === undefined ? {} : {node: name}), options},
    title: `Re-clone ${name ?? 'a node'}`,
    tier: 'destructive',
    available: situation =>
      allOf(mayChange(situation), monitorAnswers(situation), containerIsInspected(situation, name)),
    preflight: situation =>
      withMonitor(situation, reading => {
        const place = locateServer(situation, name);
        return place === undefined ? [] : guards(situation, reading, place, isDeletedFirst(options));
      }),
    plan: situation => plan(situation, name, isDeletedFirst(options)),
    verify: (before, now, ran) => hasRejoined(before, now, name, isDeletedFirst(options) ? undefined : ran.at(-1)),
    identity: situation => nodeIdentity(situation, name),
  }),
};

function isDeletedFirst(options: readonly string[]): boolean {
  return options.includes('delete-first');
}

function guards(
  situation: Situation,
  reading: MonitorReading,
  place: ServerLocation,
  deleteFirst: boolean,
): readonly Check[] {
  const node = nodeIn(situation, place);
  const directory = place.inspected?.making?.dataDirectory;
  const switchover = sourceSwitchover(situation, place);
  return [
    monitorIsFresh(situation),
    ...noStalePidfile(place),
    ...joiningGuards(situation, place).map(absolute),
    absolute(
      check('directory', directory !== undefined, 'its data directory is known', directory ?? 'PGDATA is not set', {
        fault: `pgaf cannot tell where the data of ${place.container} is: PGDATA is not set in its container`,
      }),
    ),
    ...(node === undefined || node.assignedState === 'dropped' ? [] : leavingGuards(situation, reading, node)),
    ...(node === undefined ? [] : staysPrimaryAlone(reading, node)),
    noTransitionInProgress(reading, node),
    ...copyGuards(situation, place),
    ...(switchover === undefined
      ? primaryCanBeCopied(situation, place)
      : sourceSwitchoverGuards(situation, switchover)),
    ...(deleteFirst ? [mayBeDeleted(situation, place)] : []),
  ];
}

/** Only the data of a node that has diverged can have commits that the primary lacks. */
function mayBeDeleted(situation: Situation, place: ServerLocation): Check {
  const name = nodeIn(situation, place)?.name ?? place.container;
  const hasDiverged = situation.assessment.findings.some(({code, node}) => code === 'R28' && node === name);
  const evidence = 'its data is deleted before the copy begins';
  return (hasDiverged ? check : warning)('data', false, `you need no data that only ${name} has`, evidence, {
    fault: hasDiverged
      ? `${name} has diverged, and may have the last copy of acknowledged commits`
      : `data that only ${name} has will be lost`,
    remedy: hasDiverged ? 'free disk space, and leave out --delete-first' : evidence,
  });
}

/** Keeps `--force` from overriding a check. Without a primary to copy from, or a way to join again, the data would be lost for nothing. */
function absolute(of: Check): Check {
  return {...of, absolute: true};
}

function plan(situation: Situation, name = '', deleteFirst: boolean): Plan {
  const place = locateServer(situation, name);
  const switchover = place && sourceSwitchover(situation, place);
  return {
    meaning: [
      ...(switchover === undefined
        ? []
        : [
            `${switchover.primary.name} is damaged, so ${switchover.successor.name} becomes the primary before the copy`,
            ...describeSwitchoverCost(situation, 'open transactions on the old primary are lost'),
          ]),
      `the data of ${name} is replaced by a new copy of the primary's (pg_basebackup)`,
      deleteFirst
        ? 'the old data is deleted first: until the copy is complete, this node has none'
        : 'the old data is kept until the new copy streams, and for good if it has commits that the primary lacks; without disk space for both, nothing is changed',
      'the primary has to read all its data for this; until it is done there is one standby fewer',
    ],
    steps: place === undefined ? [] : steps(situation, place, deleteFirst),
    confirmation: name,
    usualSeconds: 30,
    budgetSeconds: 4 * 3600,
  };
}

function steps(situation: Situation, place: ServerLocation, deleteFirst: boolean): readonly Step[] {
  const node = nodeIn(situation, place);
  const leaving = node === undefined ? [] : [...leavingSteps(situation, node, place), ...forgetSteps(situation, node)];
  const name = node?.name ?? nameWithoutRow(situation, place);
  const switchover = sourceSwitchover(situation, place);
  const sourceTest = checkPrimaryForDamage(situation, place, deleteFirst, switchover?.successor);
  const stopping = node === undefined && !isStopped(situation, place) ? [stopContainer(situation, place)] : [];
  // The primary may have been read for hours.
  const preflight = (now: Situation) =>
    withoutSetup(withMonitor(now, reading => guards(now, reading, place, deleteFirst)));
  return [
    checkFolders(situation, place, deleteFirst),
    ...noteDamageSteps(situation),
    ...sourceTest,
    ...(node === undefined ? [] : noteSettingsSteps(situation, name)),
    ...[...leaving, ...stopping].map((step, index) =>
      index === 0 && sourceTest.length > 0 ? {...step, preflight} : step,
    ),
    ...(switchover === undefined ? [] : sourceSwitchoverSteps(situation, place, switchover)),
    forgetCreation(situation, place),
    {
      ...clearData(situation, place, deleteFirst, now => mayBeCleared(now, place, node)),
      ready: now => primarySettles(now, node?.group),
    },
    ...joiningSteps(situation, place),
    ...restoreSettingsSteps(situation, name),
    ...(deleteFirst ? [] : [deleteAside(situation, place)]),
  ];
}

function mayBeCleared(now: Situation, place: ServerLocation, node: MonitorNode | undefined): readonly Check[] {
  return [
    hasPrimaryToFollow(now, node?.group),
    check('gone', node === undefined || isUnregistered(now, node.name), 'the monitor knows the node no more', '', {
      fault: `${node?.name} is still registered`,
    }),
    check('stopped', isStopped(now, place), `${place.container} is stopped`, '', {
      fault: `${place.container} still runs`,
    }),
  ].map(absolute);
}

/** Damage on the primary shows only when it is read. That takes as long as the copy, so only a standby that has something to lose waits for it. */
function checkPrimaryForDamage(
  situation: Situation,
  place: ServerLocation,
  deleteFirst: boolean,
  successor: MonitorNode | undefined,
): readonly Step[] {
  const reading = monitorOf(situation);
  const primary = successor ?? (reading && primaryOf(reading, nodeIn(situation, place)?.group));
  const source = locateServer(situation, primary?.name);
  const isStreaming = current(place.host.postgres)?.receiverStatus === 'streaming';
  if (source === undefined || !isReachable(source) || !(isStreaming || deleteFirst)) return [];
  return [
    {
      ...inContainer(situation, source, ['sh', '-c', baseBackupProbeScript, 'sh', String(source.port)]),
      title: 'read all data of the primary once, to see that a copy would succeed',
      prepares: true,
    },
  ];
}
