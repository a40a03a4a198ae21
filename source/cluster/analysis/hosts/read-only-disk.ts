import {errorsOf} from '../../causes/node-errors.ts';
import {current} from '../../sample.ts';
import type {Evidence, NodeEvidence} from '../evidence.ts';
import {probesOf} from './failed-probes.ts';

/** What shows that a node's file system is read-only. The mounts of a running container and a write probe decide. Otherwise the error with which it has stopped does. */
export function readOnlyDiskOf(evidence: Evidence, node: NodeEvidence): string | undefined {
  const sample = node.configured ? node.host?.nodeDisk : undefined;
  const reading = current(sample);
  const filesystem = reading?.filesystems.find(({isReadOnly}) => isReadOnly);
  if (filesystem !== undefined) return `${sample?.source}: ${filesystem.device} on ${filesystem.mount} is read-only`;
  const refusal = probesOf(evidence, node)?.value.writeError;
  if (refusal !== undefined) return `a write probe in ${node.containerName}: ${refusal}`;
  if (node.postgres !== undefined) return undefined;
  if (reading !== undefined && node.container?.state === 'running' && node.container.lastWords === undefined)
    return undefined;
  const errors = errorsOf(evidence, node);
  const line = errors?.lines.findLast(each => each.endsWith(': Read-only file system'));
  return errors && line && `${errors.source}: ${line}`;
}
