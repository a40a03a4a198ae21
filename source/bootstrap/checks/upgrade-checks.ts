import type {BootstrapChoices} from '../files/choices.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {furthestRecord} from '../files/upgrade-record.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {failedCheck, type HostCheck} from './host-check.ts';

/** No other change runs in the middle of an upgrade. While the old data is kept, none may change what that data has too. */
export function upgradeChecks(
  {monitor}: DesiredCluster,
  surveys: readonly HostSurvey[],
  choices: BootstrapChoices,
): readonly HostCheck[] {
  const refuse = (fault: string, remedy: string) => [
    failedCheck(monitor.host, 'upgrade', 'no upgrade is in the way', fault, remedy),
  ];
  const read = furthestRecord(surveys);
  if (!read.ok) return refuse(read.problem.message, read.problem.remedy ?? '');
  const record = read.value;
  if (record === undefined || record.phase === 'returned' || choices.isUpgrading === true) return [];
  if (record.phase !== 'upgraded')
    return refuse(
      `an upgrade to PostgreSQL ${record.new.major} runs now, or was interrupted`,
      '`pgaf upgrade` continues it',
    );
  const {rotatePasswords, applicationPassword, ssl, changeAddresses, rebuildMonitor} = choices;
  return rotatePasswords || applicationPassword !== undefined || ssl || changeAddresses || rebuildMonitor
    ? refuse(
        `this change would break the way back to PostgreSQL ${record.old.major}`,
        'first type `pgaf upgrade --confirm`',
      )
    : [];
}
