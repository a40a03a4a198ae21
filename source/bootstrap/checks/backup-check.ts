import {basename} from 'node:path';
import {duration} from '../../text/duration.ts';
import {typedWord} from '../../text/quoting.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {hasNoContainers} from '../survey/image/chosen-image.ts';
import {type HostCheck, warned} from './host-check.ts';

/** Whether a bootstrap would create an empty cluster. */
export function hasNoData(surveys: readonly HostSurvey[]): boolean {
  return hasNoContainers(surveys) && surveys.every(({volumes}) => [...volumes.values()].every(({hasData}) => !hasData));
}

/** Warns that a backup exists. Somebody whose VMs have lost their data wants that backup, not an empty cluster of the same name. */
export function backupCheck(
  {name, monitor}: DesiredCluster,
  {at, place}: {at: number; place: string},
  now: number,
): HostCheck {
  return warned(
    monitor.host,
    'backup',
    'the cluster is new',
    `${name} has existed before, and this plan creates it empty`,
    `to restore its data from ${duration((now - at) / 1000)} ago, type instead: pgaf restore ${typedWord(basename(place))}`,
  );
}
