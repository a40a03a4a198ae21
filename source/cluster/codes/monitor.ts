import type {ExplainedCode} from './explained-code.ts';

export const monitorCodes: readonly ExplainedCode[] = [
  {
    code: 'R18',
    name: 'the monitor is down',
    meaning:
      'Writes continue. Without the monitor there is no failover, no setting can be changed, and a node that restarts does not come up.',
    effect: 'Writes continue. If the primary is lost now, nobody takes over.',
    whatToDo: ['Start it: `:container start MONITOR`', 'Without the console, on its host: `docker start MONITOR`'],
    avoid: ['Do not restart a node until the monitor answers: the node would not come up'],
  },
  {
    code: 'R19',
    name: 'the primary may stop without monitor and standby',
    meaning:
      'A primary that has reached neither the monitor nor a standby for network_partition_timeout (20 s by default, 2 s with `failover: quick`) may stop PostgreSQL, so that there are never two primaries. pg_autoctl 2.0 does so only if the node has seen a standby while the monitor was away, now or at an earlier time. If the monitor shares its machine with a standby, the primary loses both of them with that machine.',
    effect:
      'If PostgreSQL stops, nobody can write until the monitor is back. If it continues, commits wait for a standby. No acknowledged commit is lost.',
    whatToDo: [
      'Start the monitor, then a standby: `:container start MONITOR`, `:container start NODE`',
      'The primary starts again automatically when the monitor answers',
      'If the monitor shares its machine with a node: keep the other nodes running while that machine is off. To separate them, give the monitor another host in the configuration, then: `pgaf rebuild-monitor`',
    ],
    avoid: ['Do not restart the primary: without the monitor it does not come up'],
  },
  {
    code: 'R22',
    name: 'the monitor knows no node',
    meaning:
      'The monitor answers, and its formation is empty. It was replaced by a new one, the configuration names another formation, or the cluster is new.',
    effect: 'Writes continue on the primary. If it is lost, nobody takes over.',
    whatToDo: [
      'Check `formation` in the configuration',
      'If the monitor has lost its data: `pgaf rebuild-monitor` registers the nodes again, the primary first',
    ],
    avoid: ['Do not register a standby first: the monitor would make it the primary'],
  },
  {
    code: 'R42',
    name: 'the monitor was busy with another change',
    meaning: 'Two changes needed the same locks in the database of the monitor, and one of them was cancelled.',
    effect: 'The cancelled change has done nothing.',
    whatToDo: ['Try again after a second'],
  },
  {
    code: 'R53',
    name: 'the event table of the monitor is large',
    meaning: 'The monitor records every change of a state, and deletes none of them. After years this fills its disk.',
    effect:
      'Writes and data are not affected. If the disk of the monitor is full, nobody takes over from a lost primary.',
    whatToDo: [
      'Delete old events, on the host of the monitor: `docker exec MONITOR psql -d pg_auto_failover -c "delete from pgautofailover.event where eventtime < now() - interval \'90 days\'"`',
    ],
    avoid: ['Do not delete rows of other tables of the monitor'],
  },
  {
    code: 'R59',
    name: 'a node does not start without the monitor',
    meaning:
      'At its start pg_autoctl asks the monitor whether the node was dropped, and gives up without an answer. Docker then starts it again and again.',
    effect: 'The node stays down until the monitor answers. If it is the primary, nobody can write.',
    whatToDo: [
      'Start the monitor: `:container start MONITOR`. The node then comes up within a minute',
      'Without the console, on its host: `docker start MONITOR`',
    ],
    avoid: ['Do not restart another node: it would not come up either'],
  },
  {
    code: 'R60',
    name: 'running a primary without a monitor',
    meaning:
      'If the data of the monitor is lost and all nodes are down, the old primary can run alone until there is a new monitor. There is no failover in that time. Take the node with the highest timeline and LSN.',
    effect: 'Writes work again, without a failover. Commits that only another node has are lost.',
    whatToDo: [
      'If you can, create a new monitor instead: `pgaf rebuild-monitor`',
      'Otherwise, in the container of that node: `pg_autoctl disable monitor --force`, then `pg_autoctl run`',
      'On every node with a disabled monitor: `pg_autoctl do fsm nodes set FILE` (`manual fsm …` in 2.3), with all nodes and their ids. Without it the standbys lose their replication slots, and commits wait',
    ],
    avoid: ['Do not do this on two nodes: both would accept writes'],
  },
  {
    code: 'monitor-startup',
    name: 'the monitor has just started',
    meaning: 'After its start, the monitor starts no failover for startup_grace_period (10 s by default).',
    effect: 'Writes work. If the primary fails now, the failover begins some seconds later.',
    whatToDo: ['Wait'],
  },
  {
    code: 'monitor-unseen',
    name: 'pgaf cannot see the monitor',
    meaning:
      'Only the connection from pgaf to the monitor fails. The nodes may still report to it, and it may fail over as usual.',
    effect: 'Writes continue. A failover is possible, and pgaf would not see it.',
    whatToDo: [
      'Repair the connection to the monitor, as the finding says: SSH, the tunnel, or the password for its database',
    ],
    avoid: ['Do not change the cluster until pgaf sees the monitor again'],
  },
  {
    code: 'configuration',
    name: 'the configuration does not fit the cluster',
    meaning:
      'The configuration names a formation that the monitor does not have. Or it has a pattern that matches containers of several Compose projects or Swarm services.',
    effect: 'The cluster works as before. Only pgaf does not see it, or does not see that node.',
    whatToDo: ['Correct `formation` or `container` in the configuration, then: `pgaf config check`'],
  },
  {
    code: 'not-configured',
    name: 'the monitor has a node that the configuration lacks',
    meaning: 'pgaf shows what the monitor knows of this node. It cannot see its container, its log or its PostgreSQL.',
    effect: 'Writes and data are not affected.',
    whatToDo: ['Add its host to the configuration, then: `pgaf config check`'],
  },
  {
    code: 'not-registered',
    name: 'a node of the configuration is not in the monitor',
    meaning: 'The node was dropped, or it has never joined the cluster.',
    effect: 'Writes continue on the other nodes. There is one standby fewer.',
    whatToDo: ['To have it back: `:rejoin NODE`', 'If it left for good: remove it from the configuration'],
  },
  {
    code: 'no-reports',
    name: 'no node reports to the monitor',
    meaning:
      'The monitor runs and connects to every node, but all nodes fell silent at the same time. Usually the monitor refuses them: a password, its pg_hba.conf, its certificate, or a lock in its database.',
    effect: 'Writes work. There is no failover.',
    whatToDo: [
      'Read in the log of a node why it does not report: press `l` on its row',
      'If the password is wrong, see: `pgaf explain R43`',
      'If the log has no new lines, pg_autoctl has ended or hangs on each node: `pgaf explain R11`',
    ],
    avoid: ['Do not restart a node: it does not come up while the monitor refuses it'],
  },
];
