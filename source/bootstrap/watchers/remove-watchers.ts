import type {CommandStep, Step} from '../../actions/action.ts';
import {watcherName} from '../../cluster/readings/containers/watcher-reading.ts';
import {keyMark} from '../../config/watchers-key.ts';
import {watcherHome, withWatcherVolume} from '../../docker/watcher/watcher-volume.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {WatcherSurvey} from './survey-watchers.ts';
import {consoleRemovalStep} from './vm-console.ts';
import {authorizeScript} from './watcher-files.ts';

/** The steps that remove the watcher of a host, its console, its key and its secrets. Its backups stay, because they may be the only copy of the data. */
export function removalSteps(
  cluster: DesiredCluster,
  {host, container, authorizedKey, stored, hasVolume}: WatcherSurvey,
  docker: readonly string[],
): readonly Step[] {
  const name = watcherName(cluster);
  const step = (title: string, ...argv: readonly string[]): CommandStep => ({
    kind: 'command',
    host,
    title: `${host}: ${title}`,
    argv,
  });
  const inVolume = withWatcherVolume(docker, {volume: name, image: cluster.image});
  const wipe = ['find', watcherHome, '-mindepth', '1', '-maxdepth', '1', '!', '-name', 'backups', '-exec', 'rm', '-rf'];
  return [
    ...(container === undefined ? [] : [step('remove the watcher', ...docker, 'rm', '--force', name)]),
    ...(hasVolume && (container ?? stored ?? authorizedKey) !== undefined
      ? [
          consoleRemovalStep(host, cluster.name),
          step("delete the watcher's files, except the backups", ...inVolume, ...wipe, '{}', '+'),
        ]
      : []),
    ...(authorizedKey === undefined
      ? []
      : [step("remove the watchers' key", 'sh', '-c', authorizeScript, 'authorize', keyMark(cluster), '')]),
  ];
}

export function formatKeptBackups(cluster: {name: string}): string {
  return `the backups of the watchers, until you type there: docker volume rm ${watcherName(cluster)}`;
}
