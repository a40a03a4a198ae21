import {formatOutageStart, outagesInForce} from '../../cluster/analysis/hosts/planned-outage.ts';
import {primaryUnknownToMonitor} from '../../cluster/analysis/monitor/outdated-monitor.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {typedWord} from '../../text/quoting.ts';
import {type BootstrapChoices, rebuildsMonitor} from '../files/choices.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {failedCheck, type HostCheck, warnedCheck} from './host-check.ts';

/** A bootstrap would take a planned outage back, would start what an unfinished recovery has given up, and would believe an outdated monitor. */
export function absenceChecks(
  {monitor, nodes}: DesiredCluster,
  snapshot: Pick<Snapshot, 'hosts' | 'monitor'>,
  choices: BootstrapChoices,
  now: number,
): readonly HostCheck[] {
  if (choices.isRecovering || choices.isUpgrading) return [];
  if (clusterNoteOf(snapshot).isRecovering)
    return [
      failedCheck(
        monitor.host,
        'recovery',
        'no recovery is in progress',
        'a recovery runs now, or was interrupted',
        '`pgaf recover` resumes it',
      ),
    ];
  const overlooked = primaryUnknownToMonitor(snapshot);
  if (overlooked !== undefined)
    return [
      failedCheck(
        monitor.host,
        'outdated-monitor',
        'the monitor knows the primary',
        `the monitor is outdated: it does not know that the primary is on ${overlooked.name}`,
        '`pgaf rebuild-monitor` replaces it',
      ),
    ];
  // These two may be what ends an outage that has gone wrong.
  const isRepair = rebuildsMonitor(choices) || choices.verb === 'replace-node';
  return outagesInForce(snapshot).map(outage => {
    const {host} = nodes.find(({container}) => container === outage.server) ?? monitor;
    return (isRepair ? warnedCheck : failedCheck)(
      host,
      'outage',
      'no planned outage is in progress',
      `${outage.server} has a planned outage, ${formatOutageStart(outage, now)}`,
      isRepair ? 'this ends it' : `when that work is done: \`pgaf outage end ${typedWord(outage.server)}\``,
    );
  });
}
