import {forkOf} from '../../cluster/analysis/failover/forks.ts';
import {current} from '../../cluster/sample.ts';
import {retireOldDataScript} from '../../docker/data/kept-commits.ts';
import {
  canCopyScript,
  canStartScript,
  deleteDataScript,
  forgetCreationScript,
  hasDataScript,
  moveAsideScript,
} from '../../docker/data/move-aside.ts';
import type {Check, CommandStep, Situation, Step} from '../action.ts';
import {monitorOf, nodeIn, nodeLocations, postgresOf, primaryOf, type ServerLocation} from '../checks/cluster-facts.ts';
import {containerGuard} from '../checks/container-guard.ts';
import {inContainer} from '../commands.ts';
import {primaryCanBeCopied, tablespacesFor} from '../setup/copy-guards.ts';
import {onFilesOf} from './joining.ts';

/** The folder that keeps the old data of a node until the new copy streams. */
function asideOf(place: ServerLocation): string {
  return `${dataOf(place)}.replaced`;
}

function dataOf({inspected}: ServerLocation): string {
  return inspected?.making?.dataDirectory ?? '';
}

function withFolders(
  situation: Situation,
  place: ServerLocation,
  script: string,
  deleteFirst: boolean,
): readonly string[] {
  return [
    'sh',
    '-c',
    script,
    'sh',
    dataOf(place),
    deleteFirst ? '' : asideOf(place),
    ...tablespacesFor(situation, place),
  ];
}

/** A step that checks that the folders can take the new copy. It runs before anything is changed. */
export function checkFolders(situation: Situation, place: ServerLocation, deleteFirst: boolean): CommandStep {
  return {
    ...onFilesOf(situation, place, 'none', withFolders(situation, place, canCopyScript, deleteFirst)),
    title: 'check that the directories can take the copy',
  };
}

/** The steps that check whether a dropped node could start with what it has. One without data would copy the primary. */
export function checkOldData(situation: Situation, place: ServerLocation): readonly Step[] {
  const step = (script: string, title: string): CommandStep => ({
    ...onFilesOf(situation, place, 'none', withFolders(situation, place, script, false)),
    title,
  });
  return [
    ...(primaryCanBeCopied(situation, place).length === 0 ? [] : [step(hasDataScript, 'check that it needs no copy')]),
    step(canStartScript, 'check that its volume is writable'),
  ];
}

/** Lets a stopped node register again, if it was dropped during its copy. */
export function forgetCreation(situation: Situation, place: ServerLocation): CommandStep {
  return {
    ...onFilesOf(situation, place, 'none', ['sh', '-c', forgetCreationScript, 'sh', dataOf(place)]),
    title: 'discard an unfinished pg_autoctl create, if there is one',
    proof: now => containerGuard(situation, now, place),
  };
}

/** Moves the data of a stopped node aside, or deletes it where the operator has asked for that. */
export function clearData(
  situation: Situation,
  place: ServerLocation,
  deleteFirst: boolean,
  preflight: (now: Situation) => readonly Check[],
): CommandStep {
  const argv = withFolders(situation, place, deleteFirst ? deleteDataScript : moveAsideScript, deleteFirst);
  return {
    ...onFilesOf(situation, place, 'none', argv),
    title: deleteFirst ? 'delete the old data' : `keep the old data in ${asideOf(place)} until the new copy streams`,
    proof: now => containerGuard(situation, now, place),
    preflight,
  };
}

/** The timeline that this node and another one have both written. If both were promoted at the same LSN, their files do not show that. */
function forkedTimeline(situation: Situation, place: ServerLocation): readonly string[] {
  const {nodes} = situation.assessment;
  const name = nodes.find(({host, container}) => host === place.host.name && container === place.container)?.name;
  const reading = monitorOf(situation);
  const primary = reading && primaryOf(reading, nodeIn(situation, place)?.group);
  const writer = primary && {name: primary.name, timeline: postgresOf(situation, primary.name)?.timeline};
  const fork = forkOf(name ?? place.container, situation.snapshot.events, writer);
  return fork === undefined ? [] : [String(fork.timeline)];
}

/** Deletes or keeps the old data once the node streams again. By then the monitor has given the node a new id. */
export function deleteAside(situation: Situation, place: ServerLocation): CommandStep {
  const argv = [dataOf(place), asideOf(place), ...forkedTimeline(situation, place)];
  return {
    ...inContainer(situation, place, ['sh', '-c', retireOldDataScript, 'sh', ...argv]),
    title: 'delete the old data, unless it has commits that the primary lacks',
    // The identity that pgaf read from the container during the copy lacks the system identifier. pgaf reads it again once psql connects.
    ready: now =>
      current(now.snapshot.hosts.find(({name}) => name === place.host.name)?.postgres) === undefined
        ? {state: 'pending', waitingFor: `PostgreSQL of ${place.container} to answer`}
        : {state: 'done', message: 'the new copy answers'},
    proof: now => {
      const same = nodeLocations(now).find(
        each => each.host.name === place.host.name && each.container === place.container,
      );
      return containerGuard(now, now, same ?? place);
    },
  };
}
