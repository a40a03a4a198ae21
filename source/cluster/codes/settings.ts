import type {ExplainedCode} from './explained-code.ts';

/** The codes for unsuitable settings, and for the rules of planned work. */
export const settingCodes: readonly ExplainedCode[] = [
  {
    code: 'R47',
    name: 'a node is in maintenance',
    meaning:
      'The node does not count in an election, and the primary keeps WAL for it. pg_autoctl does not start its PostgreSQL after a restart.',
    effect: 'Writes work. If the primary is lost now, nobody can write until the maintenance ends.',
    whatToDo: ['When the work is done: `:maintenance off NODE`'],
    avoid: ['Do not start a switchover during the maintenance'],
  },
  {
    code: 'R48',
    name: 'the monitor refuses the maintenance',
    meaning:
      'A standby can enter maintenance only behind a stable primary. A primary can enter it only if a healthy standby may be promoted.',
    effect: 'The refusal changes nothing.',
    whatToDo: [
      'Bring a healthy standby back first, with a candidate priority above 0',
      'If the primary has no synchronous standby anyway: stop the container without maintenance, `:container stop NODE`',
    ],
  },
  {
    code: 'R49',
    name: 'number_sync_standbys does not fit the standbys',
    meaning:
      'It says how many standbys acknowledge each commit. If it is too high, commits wait and elections fail. If it is 0, commits can be lost in a failover.',
    effect:
      'If it is too high, commits wait when a standby is lost. If it is 0, a failover can lose the newest commits.',
    whatToDo: ['With three healthy nodes: `:set sync-standbys 1`'],
  },
  {
    code: 'R50',
    name: 'a candidate priority is left over from an election',
    meaning:
      'The monitor changes priorities to values outside 0 to 100 during a switchover. An interrupted switchover leaves such a value behind.',
    effect: 'Writes work. The next failover may choose another node than you expect.',
    whatToDo: ['Set it to what it was before: `:set NODE priority 50`'],
  },
  {
    code: 'R54',
    name: 'a standby will be away for a long time',
    meaning:
      'As long as a standby in the replication quorum is away, no failover can complete. Maintenance does not change that. A planned outage does: it takes the standby out of the quorum first.',
    effect: 'Writes continue, and a failover is possible. It can lose the newest commits.',
    whatToDo: ['Before: `:outage begin NODE`', 'Afterwards: `:outage end NODE`'],
    avoid: ['Do not simply stop the standby: nobody could take over from the primary'],
  },
  {
    code: 'R55',
    name: 'restarting all nodes one after the other',
    meaning:
      'Only one node may be away at a time, and nothing may be stopped while another change is under way. The primary comes last, after a switchover.',
    effect: 'Nobody can write for a few seconds, during the switchover.',
    whatToDo: ['`:rolling-restart`'],
    avoid: ['Do not restart two nodes at the same time'],
  },
  {
    code: 'R56',
    name: 'a restart of the primary is a failover',
    meaning:
      'The first report after a start says that PostgreSQL does not run, and the monitor starts an election at once. Nobody can write for about 10 s, or much longer if a standby is away.',
    effect: 'Nobody can write for about 10 s, or until a missing standby is back.',
    whatToDo: ['Before the restart: `:switchover`, which takes a few seconds'],
    avoid: ['Do not restart the primary while a standby is away'],
  },
  {
    code: 'R57',
    name: 'the order matters when all nodes start',
    meaning:
      'If all nodes start at the same time, the monitor may promote a standby without an election, and the newest commits are lost. The monitor has to start first, then the last primary, then the standbys.',
    effect: 'Started in the wrong order, the cluster can lose the newest commits.',
    whatToDo: [
      'To start everything: `:cold start`',
      'To stop everything: `:cold stop`',
      'So that stopped containers stay stopped when a machine boots, on each host: `docker update --restart=unless-stopped CONTAINER`',
    ],
    avoid: ['Do not start all nodes at the same time'],
  },
  {
    code: 'R58',
    name: 'commits wait while a standby restarts',
    meaning:
      'Each commit needs the acknowledgement of number_sync_standbys standbys. If too few are left, every commit waits until this one is back.',
    effect: 'Commits wait until the standby is back. No acknowledged commit is lost.',
    whatToDo: ['Bring the other standby back first: `:container start NODE`'],
  },
  {
    code: 'no-backup',
    name: 'this machine has no backup of the cluster',
    meaning:
      'pgaf looks for backups that `pgaf backup` stored here, and asks pgBackRest if `archive_command` calls it. A backup does not count if it has failed its trial, or is older than a week. Standbys do not replace a backup: they copy a `DROP TABLE` within milliseconds.',
    effect: 'Writes work. Nobody can restore a table that was deleted by mistake.',
    whatToDo: [
      'Take one: `pgaf backup`',
      'To have one every night, write `backup.schedule` in the configuration, and keep `pgaf serve` running',
      'If another machine or another program takes the backups, look there',
    ],
  },
  {
    code: 'no-base-backup',
    name: 'WAL is archived, but the archive has no backup',
    meaning:
      'pgBackRest has no backup of this cluster. A restore begins with a backup, and replays the archived WAL on it.',
    effect: 'Writes work. Nothing can be restored from the archive.',
    whatToDo: ['Take a full backup on the primary, with the command that the finding shows', 'Repeat it every week'],
  },
  {
    code: 'backup-failed-trial',
    name: 'a backup has failed its trial',
    meaning:
      'A file of the backup is damaged, or PostgreSQL did not start on a copy of it. No newer backup has passed a trial since.',
    effect: 'Writes work. pgaf does not count this backup, and a restore of `latest` takes an older one.',
    whatToDo: [
      'Take another one, and try it: `pgaf backup`, then `pgaf backup try`',
      'If a file has changed since the backup was taken, check the disk that holds the backups',
    ],
  },
  {
    code: 'no-alerts',
    name: 'nobody gets a message when this cluster fails',
    meaning:
      'The cluster is in production, and the configuration has neither `notify` nor `onChange`. pg_auto_failover tells nobody about a failover.',
    effect: 'Writes work. A lost node can stay unnoticed until the next failure stops the writes.',
    whatToDo: [
      'Add `notify` to the configuration, and try it: `pgaf serve --test`',
      'Start the watch on a machine outside the cluster: `pgaf serve --install`',
      'If something else watches the cluster, write `notify: []`',
    ],
  },
  {
    code: 'receiver-fails',
    name: 'messages do not reach a receiver',
    meaning:
      '`pgaf serve` on this machine cannot use a receiver under `notify`. Its address, key or program is wrong, it has failed for a minute, or it has refused an urgent message or two messages in a row.',
    effect: 'The cluster is not affected. Whoever reads only this receiver does not hear of an incident.',
    whatToDo: [
      'Correct the receiver, and try it where the watch runs: `pgaf serve --test`',
      'Then start the watch again: `pgaf serve --install`',
    ],
  },
  {
    code: 'wait',
    name: 'nothing needs you yet',
    meaning: 'A change is under way and runs as usual, or pgaf still waits for answers.',
    effect: 'The first line says whether writes work.',
    whatToDo: [
      'Wait. If the change takes too long or a host does not answer, another finding takes the place of this one',
    ],
  },
  {
    code: 'no-cause',
    name: 'the cluster is not healthy, and pgaf knows no cause',
    meaning:
      'Most causes are named only after some seconds, because they often pass. The finding repeats what pgaf sees.',
    effect: 'The first line says whether writes work.',
    whatToDo: ['If it stays, see what has happened, and what is safe to do: `pgaf triage`', 'Read the logs: press `l`'],
  },
];
