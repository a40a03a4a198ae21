import {isLeftBehind, isUpgradeRunning, newestNote} from '../../cluster/readings/notes/upgrade-note.ts';
import {changesAddresses} from '../files/change-request.ts';
import type {BootstrapChoices} from '../files/choices.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {recordsOn} from '../files/upgrade-record.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {failedCheck, type HostCheck} from './host-check.ts';

/** No other change runs in the middle of an upgrade. While the old data is kept, none may change what that data has too. */
export function upgradeChecks(
  {monitor}: DesiredCluster,
  surveys: readonly HostSurvey[],
  choices: BootstrapChoices,
): readonly HostCheck[] {
  const refuse = (fault: string, fix: string) => [
    failedCheck(monitor.host, 'upgrade', 'no upgrade is in progress', fault, fix),
  ];
  const read = recordsOn(surveys);
  if (!read.ok) return refuse(read.problem.message, read.problem.remedy ?? '');
  const record = newestNote([...read.value.values()]);
  if (record === undefined || choices.isUpgrading === true) return [];
  if (isUpgradeRunning(record))
    return refuse(
      `an upgrade to PostgreSQL ${record.new.major} runs now, or was interrupted`,
      '`pgaf upgrade` continues it',
    );
  const [behind] = [...read.value].find(([, each]) => isLeftBehind(each, record)) ?? [];
  if (behind !== undefined) return refuse(`${behind} has missed the end of an upgrade`, '`pgaf upgrade` brings it in');
  const changesLogins = ['change-passwords', 'change-application-password', 'enable-tls'].includes(choices.verb);
  const hasWayBack = record.phase === 'upgraded' && record.isOver !== true;
  return hasWayBack && (changesLogins || changesAddresses(choices))
    ? refuse(
        `this change would prevent a rollback to PostgreSQL ${record.old.major}`,
        'first type `pgaf upgrade --delete-old`',
      )
    : [];
}
