import type {MonitorNode} from '../../cluster/snapshot.ts';
import {identityInside, identityOutside} from '../../docker/identify.ts';
import type {Proof} from '../../docker/proven-command.ts';

/** A proof, right before a restart, that a container is still the node of this row and not the primary. */
export function standbyProof(docker: readonly string[], container: string, row: MonitorNode): Proof {
  const system = row.systemIdentifier;
  return {
    identify: identifying(docker, container),
    required: [`node=${row.id}`, ...(system === undefined ? [] : [`system=${system}`])],
    forbidden: ['role=primary'],
    refusal: found =>
      found?.nodeId === row.id && found.role === 'primary'
        ? `${container} has become the primary`
        : `${container} is not node ${row.id} of the monitor`,
  };
}

/** A proof, right before the monitor is stopped, that its container is no data node. */
export function monitorProof(docker: readonly string[], container: string): Proof {
  return {
    identify: identifying(docker, container),
    required: ['node='],
    forbidden: [],
    refusal: found =>
      found === undefined
        ? `pgaf cannot tell whether ${container} is the monitor`
        : `${container} is not the monitor, but data node ${found.nodeId ?? '?'}`,
  };
}

function identifying(docker: readonly string[], container: string): Proof['identify'] {
  return [identityInside(docker, container), identityOutside(docker, container)];
}
