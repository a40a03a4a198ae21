import {duration} from '../../text/duration.ts';
import {size} from '../../text/size.ts';
import {counted} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {RuleFinding} from '../assessment.ts';
import {advice, type Fix, pgafCommand} from '../fixes/fix.ts';
import {archivingPrimary} from '../readings/backups/archiving-primary.ts';
import {oldBackupSeconds} from '../readings/backups/backup-readings.ts';
import {dataSince} from '../readings/backups/data-since.ts';
import {lastFetchedAt, outsideCopy} from '../readings/backups/outside-copy.ts';
import {undoWindow} from '../readings/backups/undo-window.ts';
import {knownBackups, workingWatchers} from '../readings/containers/watcher-reading.ts';
import {latest, problemOf} from '../sample.ts';

/** The age limit for a pgBackRest backup is one day longer, because many users take one backup a week. */
const oldInArchiveSeconds = 8 * 86_400;

/** Reports a cluster without a recent backup that works. Standbys do not replace a backup, because they replicate every mistake. */
export function backupFindings(evidence: Evidence): readonly RuleFinding[] {
  const {snapshot, nodes} = evidence;
  if (snapshot.newestBackup === undefined || nodes.every(({row}) => row === undefined)) return [];
  return [
    ...archiveHole(evidence),
    ...failedTestRestore(evidence),
    ...missingBackup(evidence),
    ...endingUndo(evidence),
    ...onlyOnVms(evidence),
  ];
}

/** A cluster that is younger may be an experiment, and its owner has just declined a bucket. */
const settledSeconds = 7 * 86_400;
/** A laptop may be off for a long weekend. */
const pausedSeconds = 4 * 86_400;

function onlyOnVms({snapshot, now}: Evidence): readonly RuleFinding[] {
  const fetchedAt = lastFetchedAt(snapshot);
  const seconds = (now - (fetchedAt ?? dataSince(snapshot) ?? now)) / 1000;
  const isSettled = seconds > (fetchedAt === undefined ? settledSeconds : pausedSeconds);
  const isOnVms = workingWatchers(snapshot.hosts).some(({backup}) => backup !== undefined);
  const hasArchive = snapshot.hosts.some(
    ({nodeSetup}) => (latest(nodeSetup)?.value.server?.parameters.archive_mode?.now ?? 'off') !== 'off',
  );
  if (!isSettled || !isOnVms || hasArchive || outsideCopy(snapshot, now)?.isRenewed === true) return [];
  return [
    {
      code: 'no-outside-copy',
      severity: 'info',
      node: null,
      title:
        fetchedAt === undefined
          ? 'the scheduled backups are only on the VMs of the cluster'
          : `no timer has fetched a backup from the VMs for ${duration(seconds)}`,
      evidence: ['losing the VMs, or the account at their provider, loses the data and these backups'],
      remedy: 'Let this machine fetch them, or keep them in a bucket. :explain no-outside-copy shows how',
    },
  ];
}

function archiveHole({snapshot}: Evidence): readonly RuleFinding[] {
  const hole = latest(snapshot.archiveBackups)?.value.wal?.hole;
  if (!hole) return [];
  return [
    {
      code: 'archive-hole',
      severity: 'warning',
      node: null,
      title: 'the archive has a hole: the newest commits cannot be restored',
      evidence: [`it lacks ${counted(hole.files, 'WAL file')} since its newest backup, the first is ${hole.first}`],
      remedy: advice`Take a backup now: ${pgafCommand('archive', 'backup')}`,
    },
  ];
}

function endingUndo({snapshot}: Evidence): readonly RuleFinding[] {
  const reach = undoWindow(snapshot);
  if (reach?.isEnding !== true) return [];
  return [
    {
      code: 'undo-ends',
      severity: 'info',
      node: null,
      title:
        reach.since === null
          ? 'undo has only the tables of the backups: the WAL since the newest one is gone'
          : 'the WAL since the newest backup is about to go, and `pgaf undo` needs it',
      evidence:
        reach.since === null
          ? ['every node has removed WAL that was written after that backup began']
          : [`the nodes may remove it after ${size(reach.leftBytes)} more of WAL`],
      remedy: advice`Take a backup: ${pgafCommand('backup')}`,
    },
  ];
}

function failedTestRestore({snapshot}: Evidence): readonly RuleFinding[] {
  const failed = knownBackups(snapshot)?.failed;
  if (failed === undefined) return [];
  return [
    {
      code: 'backup-failed-trial',
      severity: 'info',
      node: null,
      title: `the backup ${failed.name} has failed its test restore`,
      evidence: [failed.reason],
      remedy: advice`Take another one, and test it: ${pgafCommand('backup')}, then \`pgaf backup try\``,
    },
  ];
}

function missingBackup({snapshot, now}: Evidence): readonly RuleFinding[] {
  const {newestBackup, archiveBackups, backupDoubts = []} = snapshot;
  const primary = archivingPrimary(snapshot);
  if (primary !== undefined && archiveBackups === undefined) return [];
  const archive = latest(archiveBackups)?.value;
  const age = typeof newestBackup === 'number' ? (now - newestBackup) / 1000 : undefined;
  const hasLocal = age !== undefined && age < oldBackupSeconds;
  if (archive?.tool === 'pgbackrest') {
    const {stanza, newestAt, status} = archive;
    const leftOut = archive.leftOut === undefined ? [] : [archive.leftOut];
    const fix = advice`Take one: ${pgafCommand('archive', 'backup')}`;
    if (newestAt === null)
      return [
        {
          code: 'no-base-backup',
          severity: 'info',
          node: null,
          title: `the archive has no ${leftOut.length > 0 ? 'good ' : ''}backup: its WAL alone restores nothing`,
          evidence: [`pgbackrest info, stanza ${stanza}: ${status}`, ...leftOut],
          remedy: fix,
        },
      ];
    const seconds = (now - newestAt) / 1000;
    if (hasLocal || seconds < oldInArchiveSeconds) return [];
    const evidence = ['a restore has to replay all WAL since then', ...leftOut];
    return [noBackup(`the newest backup of pgBackRest is ${duration(seconds)} old`, evidence, fix)];
  }
  if (hasLocal) return [];
  const unknown = problemOf(archiveBackups)?.message ?? (archive && 'archive_command does not call pgBackRest');
  if (backupDoubts.length > 0) {
    const title = 'pgaf cannot tell whether this machine has a recent backup';
    return [
      noBackup(
        title,
        backupDoubts.slice(0, 3),
        advice`See which backups count: ${pgafCommand('backup', 'list')}. Or take one: ${pgafCommand('backup')}`,
      ),
    ];
  }
  return [
    noBackup(
      age === undefined
        ? 'this machine has no backup of the cluster'
        : `the newest backup on this machine is ${duration(age)} old`,
      [
        'standbys do not replace a backup: they copy a DROP TABLE within milliseconds',
        ...(unknown === undefined ? [] : [`pgaf cannot tell whether the archive has a backup: ${unknown}`]),
      ],
      'Take one: `pgaf backup`',
    ),
  ];
}

function noBackup(title: string, evidence: readonly string[], fix: Fix): RuleFinding {
  return {code: 'no-backup', severity: 'info', node: null, title, evidence, remedy: fix};
}
