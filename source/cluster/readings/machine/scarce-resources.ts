import {current} from '../../sample.ts';
import type {HostSnapshot} from '../../snapshot.ts';
import {freePart, secondsUntilFull} from '../disk/disk-trend.ts';
import type {MachineResource} from './resource-consumers.ts';

/** The resources that a host lacks now. pgaf asks who takes them only then, because the answer costs the host a look at every process. */
export function scarceResourcesOn({load, nodeDisk, monitorDisk}: HostSnapshot): readonly MachineResource[] {
  const {filesystems = [], memory, limits = []} = current(nodeDisk) ?? current(monitorDisk) ?? {};
  const when = (isScarce: boolean, ...resources: readonly MachineResource[]) => (isScarce ? resources : []);
  return [
    ...when(current(load)?.slowdown !== undefined, 'processor', 'disk'),
    ...when(
      filesystems.some(each => freePart(each) < 0.2 || (secondsUntilFull(each) ?? 3600) < 3600),
      'space',
    ),
    ...when(memory !== undefined && memory.availableBytes < memory.totalBytes / 20, 'memory'),
    ...when(
      limits.some(({used, limit}) => used >= limit * 0.9),
      'memory',
      'processes',
      'ports',
    ),
  ];
}
