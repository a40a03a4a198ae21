import {summarizeBackups} from '../../cluster/readings/backups/backup-list.ts';
import type {BackupEntry, LocalBackups} from '../../cluster/readings/backups/backup-readings.ts';
import {current} from '../../cluster/sample.ts';
import type {AlertingSetup, Snapshot} from '../../cluster/snapshot.ts';

const dayMs = 86_400_000;
/** The newest simulated backup is this old when the demo begins. */
const newestMs = 6 * 3_600_000;
/** A compressed backup has this part of the disk's used space, and the database has grown by this part a day. */
const [backupPart, dailyGrowth] = [0.2, 0.01];

/** The alerts of a simulated cluster. Nothing is sent. */
export const demoAlerting: AlertingSetup = {alerts: {receivers: ['e-mail'], isServed: true}};

/** Three daily backups of a simulated cluster, of which the second has had a test restore. Undefined while it has no primary to describe them. */
export function demoBackups({hosts}: Snapshot, startedAt: number): {at: number; local: LocalBackups} | undefined {
  const host = hosts.find(({postgres}) => current(postgres)?.inRecovery === false);
  const [primary, disk] = [current(host?.postgres), current(host?.nodeDisk)?.filesystems[0]];
  if (primary?.systemIdentifier === undefined || disk === undefined) return undefined;
  const {systemIdentifier, currentLsn} = primary;
  const list = [0, 1, 2].map((days): BackupEntry => {
    const takenAt = startedAt - newestMs - days * dayMs;
    const endedAt = takenAt + 120_000;
    return {
      name: `demo-${days}`,
      takenAt,
      endedAt,
      position: Math.round(Number(currentLsn ?? 0) * (1 - (days + 0.25) * dailyGrowth)),
      systemIdentifier,
      bytes: Math.round(disk.usedBytes * backupPart * (1 - days * dailyGrowth)),
      isChecked: true,
      isEmpty: false,
      ...(days === 1 && {testRestore: {result: 'passed', at: endedAt, seconds: 190}}),
    };
  });
  return {at: startedAt - newestMs, local: summarizeBackups(list)};
}
