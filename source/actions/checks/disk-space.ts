import {current} from '../../cluster/sample.ts';
import {size} from '../../text/size.ts';
import {fewNames} from '../../text/words.ts';
import type {Check, Situation} from '../action.ts';
import {check, warning} from './check.ts';

/** A twentieth of each disk must stay free. `bytes` go to each node, and `temporaryBytes` only to the primary. */
export function diskSpaceCheck({snapshot}: Situation, writer: string, bytes: number, temporaryBytes = 0): Check {
  const hosts = snapshot.hosts.filter(({node}) => node !== undefined);
  const disks = hosts.flatMap(({name, nodeDisk, postgres}) =>
    (current(nodeDisk)?.filesystems ?? []).map(disk => ({
      name,
      ...disk,
      written: bytes + (current(postgres)?.inRecovery === true ? 0 : temporaryBytes),
    })),
  );
  const title = 'every node has enough disk space';
  const short = disks.find(({freeBytes, totalBytes, written}) => freeBytes - written < totalBytes / 20);
  if (short !== undefined) {
    const fault = `${short.name} has ${size(short.freeBytes)} free, and ${writer} writes up to ${size(short.written)} there`;
    return {...check('room', false, title, fault, {fault, remedy: 'free some space first'}), absolute: true};
  }
  const unknown = hosts.filter(({name}) => !disks.some(disk => disk.name === name)).map(({name}) => name);
  return warning('room', unknown.length === 0, title, `it writes up to ${size(bytes + temporaryBytes)}`, {
    fault: `pgaf cannot see whether ${fewNames(unknown)} has disk space for ${size(bytes)}`,
  });
}
