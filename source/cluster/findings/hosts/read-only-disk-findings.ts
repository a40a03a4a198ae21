import type {Evidence} from '../../analysis/evidence.ts';
import {readOnlyDiskOf} from '../../analysis/hosts/read-only-disk.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, fixAction, inspectionCommand} from '../../fixes/fix.ts';

/** Reports a node whose file system is not writable. Nothing that pgaf could do on that node helps. */
export function readOnlyDiskFindings(evidence: Evidence): readonly RuleFinding[] {
  return evidence.nodes.flatMap((node): readonly RuleFinding[] => {
    const {name, host} = node;
    const seen = node.gone === null ? readOnlyDiskOf(evidence, node) : undefined;
    if (seen === undefined || host === undefined) return [];
    return [
      {
        code: 'read-only-disk',
        severity: 'warning',
        node: name,
        title: `the file system of ${name} on ${host.name} ${/read-only/i.test(seen) ? 'is read-only' : 'refuses writes'}`,
        evidence: [seen],
        remedy: advice`See what the kernel says of the disk, ${inspectionCommand(host.name, 'sudo dmesg | tail -n 30')}. Check the file system and mount it again, or reboot ${host.name}. Then: ${asConditional(fixAction(node.container?.state === 'exited' ? 'container-start' : 'container-restart', name))}`,
      },
    ];
  });
}
