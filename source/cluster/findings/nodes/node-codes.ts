import type {ExplainedCode} from '../../codes/explained-code.ts';
import {formatPsqlExample} from '../../fixes/psql-command.ts';

export const nodeCodes = [
  {
    code: 'not-streaming',
    topic: 'writes',
    symptoms: ['standbyBehind'],
    name: 'a standby receives nothing from the primary',
    meaning: 'The monitor finds the standby healthy, but the primary has no replication connection from it.',
    effect: 'Writes work as long as another standby acknowledges them. This standby gets older every second.',
    whatToDo: [
      'Its log says why it cannot connect: press `l` on its row',
      'See whether the two nodes reach each other: `pgaf triage --details`',
    ],
    avoid: ['Do not start a switchover until it streams again'],
  },
  {
    code: 'R11',
    topic: 'nodes',
    symptoms: ['nodeUnhealthy'],
    name: 'pg_autoctl is silent, while PostgreSQL runs',
    meaning:
      'The process that reports to the monitor has ended or hangs. The monitor still connects to PostgreSQL, so it does not replace the node: as long as this lasts there is no failover.',
    effect: 'Writes continue. While PostgreSQL answers, the monitor does not replace this node.',
    whatToDo: [
      'On a standby: `:container restart NODE`',
      'On the primary, start pg_autoctl alone, on its host: `docker exec -d CONTAINER pg_autoctl run`. A restart of the container would stop writes',
    ],
    avoid: ['Do not start a switchover, and do not restart the container of a primary: writes would stop'],
  },
  {
    code: 'R23',
    topic: 'nodes',
    symptoms: ['standbyBehind'],
    name: 'a standby has been catching up for a long time',
    meaning:
      'The standby copies, rewinds or replays data, and pg_autoctl is silent during most of that. It cannot be promoted before it has caught up. A copy of a large database takes hours.',
    effect: 'Writes work. There is one standby fewer until it has caught up.',
    whatToDo: [
      'If the finding shows progress: wait',
      'If pg_basebackup has failed: correct its error. The next copy then succeeds',
      'Otherwise its log says what it waits for: press `l` on its row, or `docker logs --tail 100 CONTAINER`',
    ],
    avoid: ['Do not restart a node that copies data: it would begin again'],
  },
  {
    code: 'R34',
    topic: 'nodes',
    symptoms: ['containerStopped'],
    name: 'PostgreSQL does not start',
    meaning:
      'pg_autoctl runs and cannot start PostgreSQL. Common reasons: a wrong setting, a full disk, a port that is in use, or wrong permissions of PGDATA.',
    effect: 'If this is the primary, nobody can write until PostgreSQL starts or another node takes over.',
    whatToDo: [
      'Read the log of the container: press `l` on its row',
      'Read the log of PostgreSQL, in the container (press `s` on its row): startup.log and the newest file in `log`, both in PGDATA',
    ],
    avoid: ['Do not delete files in PGDATA, least of all in pg_wal'],
  },
  {
    code: 'R38',
    topic: 'nodes',
    symptoms: ['wrongMembers'],
    name: 'a dropped node stays in the table',
    meaning:
      'The monitor deletes the row of a dropped node when that node reports once more. This one does not report. Nothing else depends on the row.',
    effect: 'Writes and data are not affected.',
    whatToDo: ['If it has left for good: `:drop NODE --lost`'],
  },
  {
    code: 'R39',
    topic: 'nodes',
    symptoms: ['wrongMembers'],
    name: 'a new standby waits to join',
    meaning:
      'The monitor lets a standby join only while the primary reports and is in a stable state. Standbys join one after the other.',
    effect: 'Writes continue. There is one standby fewer until it has joined.',
    whatToDo: ['Wait until the primary is stable. If it is not, follow its finding first'],
  },
  {
    code: 'R41',
    topic: 'nodes',
    symptoms: ['changeHangs'],
    name: 'the monitor assigned a state that the node cannot reach',
    meaning:
      'pg_auto_failover has no step from the reported state to the assigned one, so the node stays where it is. This is a known fault of the monitor after changes that overlap.',
    effect: 'If it is the primary, nobody can write until its assigned state is correct.',
    whatToDo: [
      'From wait_primary to draining: wait for primary_demote_timeout (30 s by default), the monitor then assigns another state',
      'From demote_timeout to draining: wait, the monitor assigns another state when the election has a winner',
      `From demote_timeout to wait_primary, if no other node accepts writes, on the monitor's host (if the role does not exist, add \`-u postgres\` after \`exec\`): ${formatPsqlExample('MONITOR psql -d pg_auto_failover', "update pgautofailover.node set goalstate = 'primary' where nodeid = ID")}`,
      'If the finding says that the node has data from before a change of primary: `:reclone NODE`',
      'In any other case read the log of the node first: press `l` on its row',
    ],
    avoid: ['Do not make it the primary while another node accepts writes'],
  },
  {
    code: 'node-silent',
    topic: 'nodes',
    symptoms: ['nodeUnhealthy'],
    name: 'a node does not report to the monitor',
    meaning:
      'pg_autoctl of this node reports once a second, and the monitor has heard nothing for more than 10 s. pgaf itself sees no fault on the host.',
    effect:
      'If it is the primary, the monitor replaces it. If it is a standby, no failover is possible until it reports.',
    whatToDo: [
      'Check the network between the node and the monitor',
      'If the container does not run: `:container start NODE`',
      'If the finding says that pg_autoctl hangs: `:container restart NODE`. A container of `pgaf bootstrap` restarts automatically',
    ],
    avoid: ['Do not start a switchover until it reports'],
  },
  {
    code: 'stuck-transition',
    topic: 'nodes',
    symptoms: ['changeHangs'],
    name: 'a node does not reach its assigned state',
    meaning: 'The monitor assigned a new state more than a minute ago, and the node still reports the old one.',
    effect: 'Writes continue if another node is the primary. There is one standby fewer.',
    whatToDo: ['Its log shows what it is doing: press `l` on its row, or `docker logs --tail 100 CONTAINER`'],
    avoid: ['Do not start another change until this one has ended'],
  },
  {
    code: 'R47',
    topic: 'settings',
    symptoms: ['plannedWork'],
    name: 'a node is in maintenance',
    meaning:
      'The node does not count in an election, and the primary keeps WAL for it. pg_autoctl does not start its PostgreSQL after a restart.',
    effect: 'Writes work. If the primary is lost now, nobody can write until the maintenance ends.',
    whatToDo: ['When the work is done: `:maintenance off NODE`'],
    avoid: ['Do not start a switchover during the maintenance'],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../../codes/finding-code.ts' {
  interface FindingCodes {
    node: typeof nodeCodes;
  }
}
