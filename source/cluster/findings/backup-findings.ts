import {duration} from '../../text/duration.ts';
import {size} from '../../text/size.ts';
import {counted} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {RuleFinding} from '../assessment.ts';
import type {ExplainedCode} from '../codes/explained-code.ts';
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

export const backupCodes = [
  {
    code: 'no-backup',
    topic: 'settings',
    symptoms: ['nextFailure'],
    name: 'this machine has no backup of the cluster',
    meaning:
      'pgaf looks for backups that `pgaf backup` stored here, and asks pgBackRest if `archive_command` calls it. A backup does not count if it has failed its test restore, is older than a week, or is the empty one of a bootstrap. Standbys do not replace a backup: they copy a `DROP TABLE` within milliseconds.',
    effect: 'Writes work. Nobody can restore a table that was deleted by mistake.',
    whatToDo: [
      'Take one: `pgaf backup`',
      'To have one every night, write `backup.schedule` in the configuration, and keep `pgaf serve` running',
      'If another machine or another program takes the backups, look there',
    ],
  },
  {
    code: 'no-base-backup',
    topic: 'settings',
    symptoms: ['nextFailure'],
    name: 'WAL is archived, but the archive has no backup',
    meaning:
      'pgBackRest has no backup of this cluster. A restore begins with a backup, and replays the archived WAL on it.',
    effect: 'Writes work. Nothing can be restored from the archive.',
    whatToDo: ['Take a full backup on the primary, with the command that the finding shows', 'Repeat it every week'],
  },
  {
    code: 'archive-hole',
    topic: 'settings',
    symptoms: ['nextFailure'],
    name: 'a WAL file is missing in the archive',
    meaning:
      'The primary counts a WAL file as archived, and the archive does not have it. Somebody has deleted it, archiving was off for a while, or a primary has failed before it archived the file. pgaf looks every 10 minutes.',
    effect: 'Writes work. A restore ends before that file, and lacks all later commits.',
    whatToDo: [
      'Take a backup: `pgaf archive backup`. Point-in-time recovery works again from then on',
      'If the archive is one of pgaf, give the nodes its current script: `pgaf apply`',
    ],
  },
  {
    code: 'backup-failed-trial',
    topic: 'settings',
    symptoms: ['nextFailure'],
    name: 'a backup has failed its test restore',
    meaning:
      'A file of the backup is damaged, PostgreSQL did not start on a copy of it, or pg_amcheck has found damage in it. No newer backup has passed a test restore since.',
    effect: 'Writes work. pgaf does not count this backup, and a restore of `latest` takes an older one.',
    whatToDo: [
      'Take another one, and test it: `pgaf backup`, then `pgaf backup try`',
      'If a file has changed since the backup was taken, check the disk that holds the backups',
    ],
  },
  {
    code: 'no-outside-copy',
    topic: 'settings',
    symptoms: ['nextFailure'],
    name: 'the scheduled backups are only on the VMs of the cluster',
    meaning:
      'The watchers keep the backups, and the cluster archives nothing. No timer has fetched a backup for four days, or none ever has and the cluster is more than a week old.',
    effect: 'Writes work. If all VMs are lost, only a backup that you have copied elsewhere is left.',
    whatToDo: [
      'Create a bucket at another provider, write it under `backup.archive` in the configuration, and type: `pgaf apply --rolling`',
      'Or let this machine fetch the newest one daily: `pgaf backup fetch`',
    ],
  },
  {
    code: 'undo-ends',
    topic: 'settings',
    symptoms: ['nextFailure'],
    name: 'the WAL since the newest backup is nearly gone, or gone',
    meaning:
      '`pgaf undo` starts from a backup, and replays the WAL that the nodes keep (`wal_keep_size`). The cluster has written more than three quarters of that since its newest backup.',
    effect: 'Writes work. Once that WAL is gone, undo can only restore a table as a backup has it, under a new name.',
    whatToDo: [
      'Take a backup: `pgaf backup`',
      'With `backup.schedule` in the configuration, `pgaf serve` takes one now, at most once an hour',
    ],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../codes/finding-code.ts' {
  interface FindingCodes {
    backup: typeof backupCodes;
  }
}
