import type {ExplainedCode} from './explained-code.ts';

export const nodeCodes: readonly ExplainedCode[] = [
  {
    code: 'R11',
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
    code: 'unsteady',
    name: 'a node comes and goes',
    meaning:
      'The node has stopped or was away several times within minutes. It works now, and may be away again when it is needed. The finding stays until the node has been steady for a while. Absences that follow a switchover or a maintenance do not count. Where somebody may have stopped the container on purpose, the verdict stays healthy.',
    effect: 'Writes continue as long as another standby acknowledges them.',
    whatToDo: [
      'If somebody stopped it on purpose: do nothing',
      'Otherwise find out why it stops: press `l` on its row, or `docker logs --tail 100 CONTAINER`',
    ],
    avoid: ['Do not start a switchover until it is steady'],
  },
  {
    code: 'was-cut-off',
    name: 'a node was cut off, and is back',
    meaning:
      'The monitor did not reach the node for a while, although its container ran. If it was the primary, the monitor has replaced it. The finding is shown for 10 minutes.',
    effect: 'It is over. If the node was the primary, nobody could write until another one was promoted.',
    whatToDo: [
      'Look for the cause in the network between the hosts: it may happen again. A paused container looks the same',
    ],
  },
  {
    code: 'R12',
    name: 'a container restarts again and again',
    meaning:
      'pg_autoctl gives up soon after each start, and Docker starts it again. Common reasons: the node was dropped, its configuration is gone, or the monitor refuses it. The finding stays until the container has been up for a minute.',
    effect: 'The node is down. If it is a standby, writes continue as long as another standby acknowledges them.',
    whatToDo: [
      'Read the last FATAL line of its log: press `l` on its row, or `docker logs --tail 100 CONTAINER`',
      'If the node was dropped and should return: `:rejoin NODE`',
    ],
  },
  {
    code: 'R15',
    name: 'a dropped node comes back',
    meaning:
      'Docker starts the container of a dropped node again. It then restarts again and again, or joins the cluster as a new node with its old data.',
    effect: 'Writes continue on the other nodes. There is one standby fewer.',
    whatToDo: [
      'To have it back: `:rejoin NODE`',
      'To keep it out, on its host: `docker update --restart=no CONTAINER` and `docker stop CONTAINER`',
    ],
    avoid: ['Do not let it register again with its old data. `:rejoin` checks the data first'],
  },
  {
    code: 'R16',
    name: 'the configuration of pg_autoctl is not on a volume',
    meaning:
      'pg_autoctl keeps its configuration and its state in the home folder of its user. If the volume covers only PGDATA, a new container knows neither the monitor nor its own node.',
    effect: 'Writes work. A new container of this node would not find the cluster. Its data would still be there.',
    whatToDo: ['If it has happened to a standby: `:reclone NODE`'],
    avoid: ['Do not create the container again before the volume covers the whole home folder'],
  },
  {
    code: 'R23',
    name: 'a standby has been catching up for a long time',
    meaning:
      'The standby copies or replays data. It cannot be promoted before it has caught up. A copy of a large database takes hours.',
    effect: 'Writes work. There is one standby fewer until it has caught up.',
    whatToDo: [
      'If it copies data: wait',
      'Otherwise its log says what it waits for: press `l` on its row, or `docker logs --tail 100 CONTAINER`',
    ],
    avoid: ['Do not restart a node that copies data: it would begin again'],
  },
  {
    code: 'R25',
    name: 'the primary no longer has the WAL that a standby needs',
    meaning: 'The standby was away for too long, or lost its replication slot. It cannot catch up from where it is.',
    effect: 'Writes work. There is one standby fewer until it has a new copy.',
    whatToDo: ['Copy the data of the primary again: `:reclone NODE`'],
  },
  {
    code: 'R26',
    name: 'the monitor cannot connect to PostgreSQL on a node',
    meaning:
      'pg_autoctl of the node reports that all is well, but the health check of the monitor fails. The node is neither replaced nor promoted while this lasts.',
    effect: 'Writes continue. If this is the primary, nobody takes over when it fails.',
    whatToDo: [
      'Try it from the host of the monitor: `docker exec MONITOR psql "host=ADDRESS port=PORT user=pgautofailover_monitor dbname=postgres"`',
      'If it names pg_hba.conf, put this line first in that file of the node: `host all pgautofailover_monitor ADDRESS/32 trust`, then: `:reload NODE`. ADDRESS is the one in the error',
      'If there is no answer, repair the firewall or the published port',
    ],
    avoid: [
      'Do not write the line at the end of the file: the first line that matches counts',
      'Do not start a switchover until the monitor can connect',
    ],
  },
  {
    code: 'R28',
    name: 'the data of a standby has diverged from the primary',
    meaning:
      'The standby has WAL that the primary never had, usually because it was the primary before. It cannot follow with this data.',
    effect: 'Writes continue on the primary. Commits that only this standby has are lost with the new copy.',
    whatToDo: ['Save what only this node has, if you need it', 'Copy the data of the primary again: `:reclone NODE`'],
    avoid: ['Do not promote this standby'],
  },
  {
    code: 'R34',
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
    code: 'R36',
    name: 'an old pidfile keeps pg_autoctl from starting',
    meaning:
      'After a power cut the pidfile of pg_autoctl is still there, if /tmp of the container is on a disk. The new process concludes that another pg_autoctl runs, and ends. A restart does not help.',
    effect: 'The node stays down until the pidfile is gone. If it is the primary, another node takes over.',
    whatToDo: [
      'Type the command that the finding shows. It fits the way in which the container was created',
      'Add `tmpfs: /tmp` to the service in its Compose file, so that it does not happen again',
    ],
    avoid: ['Do not create the container again if its home folder is not on a volume'],
  },
  {
    code: 'R37',
    name: 'a container does not run',
    meaning:
      'Exit status 137 means that it was killed, often because memory ran out; 12 that pg_autoctl gave up; 0 or 143 that somebody stopped it.',
    effect:
      'If it is the primary, nobody can write for about 55 s (20 s with `failover: quick`). If it is the last synchronous standby, commits wait.',
    whatToDo: [
      '`:container start NODE`',
      'If all nodes are down: `:cold start`, because the order matters',
      'Without the console, on its host: `docker start CONTAINER`',
    ],
    avoid: ['Do not start all nodes at the same time'],
  },
  {
    code: 'R38',
    name: 'a dropped node stays in the table',
    meaning:
      'The monitor deletes the row of a dropped node when that node reports once more. This one does not report. Nothing else depends on the row.',
    effect: 'Writes and data are not affected.',
    whatToDo: ['If its machine is gone for good: `:drop NODE --lost`'],
  },
  {
    code: 'R39',
    name: 'a new standby waits to join',
    meaning:
      'The monitor lets a standby join only while the primary reports and is in a stable state. Standbys join one after the other.',
    effect: 'Writes continue. There is one standby fewer until it has joined.',
    whatToDo: ['Wait until the primary is stable. If it is not, follow its finding first'],
  },
  {
    code: 'R41',
    name: 'the monitor assigned a state that the node cannot reach',
    meaning:
      'pg_auto_failover has no step from the reported state to the assigned one, so the node stays where it is. This is a known fault of the monitor after changes that overlap.',
    effect: 'If it is the primary, nobody can write until its assigned state is correct.',
    whatToDo: [
      'From wait_primary to draining: wait for primary_demote_timeout (30 s by default), the monitor then assigns another state',
      `From demote_timeout to wait_primary, if no other node accepts writes: correct the assigned state on the host of the monitor (if the role does not exist, with \`-u postgres\` after \`exec\`): \`docker exec MONITOR psql -d pg_auto_failover -c "update pgautofailover.node set goalstate = 'primary' where nodeid = ID"\``,
      'In any other case read the log of the node first: press `l` on its row',
    ],
    avoid: ['Do not make it the primary while another node accepts writes'],
  },
  {
    code: 'container-missing',
    name: 'Docker has no container of this name',
    meaning: 'The configuration names a container that does not exist on the host. It was renamed or removed.',
    effect:
      'If the node runs under another name, writes and data are not affected. If its container was removed, its data is still on the volume.',
    whatToDo: [
      'If it has another name: correct the configuration',
      'If it was removed: create it again with its old volume, on its host: `docker compose up -d`',
    ],
    avoid: ['Do not create a second container on the same volume: this destroys the data'],
  },
  {
    code: 'node-silent',
    name: 'a node does not report to the monitor',
    meaning:
      'pg_autoctl of this node reports once a second, and the monitor has heard nothing for more than 10 s. pgaf itself sees no fault on the host.',
    effect:
      'If it is the primary, the monitor replaces it. If it is a standby, no failover is possible until it reports.',
    whatToDo: [
      'Check the network between the node and the monitor',
      'If the container does not run: `:container start NODE`',
    ],
    avoid: ['Do not start a switchover until it reports'],
  },
  {
    code: 'postgres-down',
    name: 'PostgreSQL of a node does not accept connections',
    meaning:
      'While a node changes its role, pg_autoctl stops and starts PostgreSQL, and this is normal for up to a minute. After that PostgreSQL has a fault.',
    effect: 'If this is the primary, nobody can write until PostgreSQL is back or another node takes over.',
    whatToDo: ['If it lasts: read the log, press `l` on its row, or `docker logs --tail 100 CONTAINER`'],
  },
  {
    code: 'psql-failed',
    name: 'PostgreSQL hangs, or pgaf cannot run psql in its container',
    meaning:
      'pgaf reads lag and commits with psql inside the container. If PostgreSQL runs and answers nobody, it hangs: often its disk does not answer. Otherwise only psql fails.',
    effect:
      'If PostgreSQL of the primary hangs, nobody can write, and the monitor does not fail over. If only psql fails, writes are not affected.',
    whatToDo: [
      'See whether it is only slow, by the load of its machine and by its log: press `l` on its row. A restart of the primary stops all writes',
      'If it has answered nobody for 30 s, on its host: `docker restart CONTAINER`',
      'If only psql fails, try it: press `p` on its row, or on its host: `docker exec -it CONTAINER psql`',
    ],
  },
  {
    code: 'stuck-transition',
    name: 'a node does not reach its assigned state',
    meaning: 'The monitor assigned a new state more than a minute ago, and the node still reports the old one.',
    effect: 'Writes continue if another node is the primary. There is one standby fewer.',
    whatToDo: ['Its log shows what it is doing: press `l` on its row, or `docker logs --tail 100 CONTAINER`'],
    avoid: ['Do not start another change until this one has ended'],
  },
];
