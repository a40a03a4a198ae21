import {size} from '../../../text/size.ts';
import type {NodeEvidence} from '../../analysis/evidence.ts';
import type {RuleFinding} from '../../assessment.ts';
import {containerWord} from '../../fixes/exec-command.ts';
import {advice, type Fix, fixCommand, inspectionCommand} from '../../fixes/fix.ts';
import {raiseContainerLimit} from '../../fixes/resource-fixes.ts';
import type {ResourceLimit} from '../../readings/containers/container-checks.ts';
import type {MachineResource} from '../../readings/machine/resource-consumers.ts';

/** A resource gets a finding when 90 % of it are in use. */
export function isNearLimit(used: number, limit: number): boolean {
  return used >= limit * 0.9;
}

type Resource = {
  of: 'container' | 'machine';
  what: string;
  isBytes?: true;
  /** Whose consumers explain it. */
  resource?: MachineResource;
  effect: string;
  remedy(node: NodeEvidence, limit: number): Fix;
};

const raise = (node: NodeEvidence, name: string, limit: number): Fix =>
  advice`See what uses them, or raise the limit, ${inspectionCommand(node.host?.name, `sudo sysctl -w ${name}=${limit * 2}`)}`;

const resources: Readonly<Record<ResourceLimit['resource'], Resource>> = {
  processes: {
    of: 'container',
    what: 'processes',
    resource: 'processes',
    effect: 'no new session can start at the limit',
    remedy: (node, limit) =>
      advice`Raise the limit, ${fixCommand(node.host?.name, `docker update --pids-limit ${Math.max(1024, limit * 2)} ${containerWord(node)}`)}. Write it into the Compose file too: pids_limit`,
  },
  memory: {
    of: 'container',
    what: 'memory',
    resource: 'memory',
    isBytes: true,
    effect: 'the kernel kills a process at the limit, and PostgreSQL then ends every session',
    remedy: node =>
      advice`End the sessions that nobody needs: :sessions. Or lower work_mem. ${raiseContainerLimit(node, 'memory')}`,
  },
  'shared-memory': {
    of: 'container',
    what: '/dev/shm',
    isBytes: true,
    effect: 'parallel queries fail at the limit',
    remedy: node => raiseContainerLimit(node, 'shared-memory'),
  },
  'open-files': {
    of: 'machine',
    what: 'open files',
    resource: 'ports',
    effect: 'PostgreSQL cannot open a table or a connection at the limit',
    remedy: (node, limit) => raise(node, 'fs.file-max', limit),
  },
  threads: {
    of: 'machine',
    what: 'process IDs',
    resource: 'processes',
    effect: 'no new session can start at the limit',
    remedy: (node, limit) => raise(node, 'kernel.pid_max', limit),
  },
  connections: {
    of: 'machine',
    what: 'tracked network connections',
    resource: 'ports',
    effect: 'the kernel drops new connections at the limit',
    remedy: (node, limit) => raise(node, 'net.netfilter.nf_conntrack_max', limit),
  },
};

/** Reports each resource of a node's container or machine that is nearly used up. */
export function limitFindings(
  node: NodeEvidence,
  limits: readonly ResourceLimit[],
  source: string,
): readonly RuleFinding[] {
  return limits
    .filter(({used, limit}) => isNearLimit(used, limit))
    .map(({resource, used, limit}) => {
      const {of, what, isBytes, effect, remedy, resource: taken} = resources[resource];
      const amount = (count: number) => (isBytes ? size(count) : `${count}`);
      const user = of === 'container' ? `the container of ${node.name}` : node.host?.name;
      return {
        code: 'near-limit',
        severity: 'warning',
        ...(taken && {resource: taken}),
        node: node.name,
        title: `${user} uses ${Math.min(100, Math.floor((100 * used) / limit))} % of its ${what}: ${effect}`,
        evidence: [`${source}: ${amount(used)} of ${amount(limit)}`],
        remedy: remedy(node, limit),
      };
    });
}
