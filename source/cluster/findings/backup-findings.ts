import {duration} from '../../text/duration.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {Found} from '../assessment.ts';

/** A backup that is older than this many seconds gets a finding, because few users can afford to lose that much data. */
const oldSeconds = 7 * 86_400;

/** Reports a cluster without a recent backup. Standbys do not replace a backup, because they replicate every mistake. */
export function backupFindings({snapshot, nodes, now}: Evidence): readonly Found[] {
  const {newestBackup} = snapshot;
  if (newestBackup === undefined || nodes.every(({row}) => row === undefined)) return [];
  const age = newestBackup === null ? undefined : (now - newestBackup) / 1000;
  if (age !== undefined && age < oldSeconds) return [];
  return [
    {
      code: 'no-backup',
      severity: 'info',
      node: null,
      title:
        age === undefined
          ? 'this machine has no backup of the cluster'
          : `the newest backup on this machine is ${duration(age)} old`,
      evidence: ['standbys do not replace a backup: they copy a DROP TABLE within milliseconds'],
      remedy: 'Take one: `pgaf backup`',
    },
  ];
}
