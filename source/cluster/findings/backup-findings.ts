import {duration} from '../../text/duration.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {Found} from '../assessment.ts';

/** An older backup lacks more than most people can afford. Seconds. */
const oldSeconds = 7 * 86_400;

/** Standbys copy every mistake, so a cluster without a recent backup is worth a line, always. */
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
      evidence: ['standbys do not replace one: they copy a DROP TABLE within milliseconds'],
      remedy: 'Take one: `pgaf backup`',
    },
  ];
}
