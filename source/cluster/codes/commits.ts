import type {ExplainedCode} from './explained-code.ts';

export const commitCodes: readonly ExplainedCode[] = [
  {
    code: 'R03',
    name: 'commits wait, because no synchronous standby is left',
    meaning:
      'The primary runs, but every commit waits until a standby has acknowledged it, and none is connected. pg_auto_failover does this on purpose, so that no commit is lost in a failover.',
    effect:
      'Nobody can write. No acknowledged commit is lost, and the waiting commits complete when a standby is back.',
    whatToDo: [
      'Bring one standby back: `:container start NODE`. The waiting commits then complete',
      'If no standby comes back soon, and the finding offers it: `:set sync-standbys 0`. New commits are then on the primary alone',
    ],
    avoid: [
      'Do not cancel a waiting commit: the primary has stored it already, and the application would believe that it failed',
    ],
  },
  {
    code: 'R04',
    name: 'the primary cannot finish applying a setting',
    meaning:
      'A setting was changed while no synchronous standby was connected, or the only standby was lost while it joined. The primary waits for a standby, in the state apply_settings or wait_primary, and writes wait with it.',
    effect: 'Commits wait. No acknowledged commit is lost.',
    whatToDo: [
      'Bring a standby back: `:container start NODE`. The primary then continues at once',
      'If number_sync_standbys is 0 and no standby comes back: set a priority again, even to its present value: `:set NODE priority N`',
    ],
    avoid: ['Do not change number_sync_standbys now: the monitor refuses it'],
  },
  {
    code: 'R20',
    name: 'a node accepts writes, and the monitor does not know it',
    meaning:
      'The node was removed from the monitor while it was the primary, or it is registered under another name. If there is a second primary, writes on this node will be lost.',
    effect:
      'Writes on this node are lost if there is another primary. If there is none, nobody takes over when this node fails.',
    whatToDo: [
      'If the screen shows another primary: stop this node on its host: `docker stop CONTAINER`',
      'If it shows none: do not stop it. Compare the names and addresses of `pg_autoctl show state` with the configuration',
    ],
    avoid: ['Do not stop the node before you know whether there is another primary'],
  },
  {
    code: 'R21',
    name: 'the primary has worked without a standby for a while',
    meaning:
      'Writes work, and no standby acknowledges them. If the primary is lost now, the newest commits are lost with it.',
    effect: 'Writes work. If the primary is lost, the newest commits are lost with it.',
    whatToDo: [
      'Bring a standby back: `:container start NODE`',
      'If the standbys run: look for their own findings, which say why they do not follow',
    ],
    avoid: ['Do not restart the primary: no standby could take over without a loss'],
  },
  {
    code: 'R24',
    name: 'a standby is too far behind to be promoted',
    meaning:
      'The monitor does not promote a standby that lacks more than 16 MB of WAL (promote_wal_log_threshold). The usual causes are a slow disk, a slow network or long queries on the standby.',
    effect: 'Writes work. If the primary is lost, this standby does not take over.',
    whatToDo: ['Press `enter` on its row: the lag of each step shows whether sending, writing or replaying is slow'],
    avoid: ['Do not start a switchover until it has caught up'],
  },
  {
    code: 'lagging',
    name: 'a standby is some seconds behind the primary',
    meaning:
      'The standby may still be promoted, but a failover takes longer, and queries on it show old data. The finding says which step is slow: sending, receiving, writing or replaying.',
    effect: 'Writes work. Queries on this standby return old data.',
    whatToDo: [
      'If the WAL is sent or arrives too slowly: look at the network between the two hosts',
      'If it is written or replayed too slowly: look at the disk of the standby, and for long queries on it',
    ],
    avoid: ['Do not start a switchover until it has caught up'],
  },
  {
    code: 'primary-in-recovery',
    name: 'the primary runs as a standby',
    meaning:
      'The monitor and pg_autoctl call this node the primary, but its PostgreSQL is in recovery and accepts no writes. Usually somebody has started it with a standby.signal file. The monitor does not see this, so there is no failover.',
    effect: 'Nobody can write, and there is no automatic failover. No data is lost.',
    whatToDo: [
      'Let the monitor promote the node with the newest data: `:switchover`',
      'If no standby can take over, promote this one, on its host: `docker exec CONTAINER psql -d postgres -c "select pg_promote()"`',
    ],
    avoid: ['Do not promote the node by hand while another one accepts writes'],
  },
  {
    code: 'R29',
    name: 'two nodes accept writes',
    meaning:
      'Two nodes act as the primary, and each of them has commits that the other one lacks. An old primary was cut off, or removed from the monitor, and continues.',
    effect: 'The application writes to both nodes. What is written on one of them is lost, unless you save it.',
    whatToDo: [
      'At once, stop the one that the monitor does not call the primary, on its host: `docker stop CONTAINER`',
      'Keep its data until you know whether its own commits are needed',
    ],
    avoid: ['Do not delete the data of the stopped node before you know whether its own commits are needed'],
  },
  {
    code: 'R30',
    name: 'commits wait, although all nodes run',
    meaning:
      'The standbys receive nothing from the primary, while all nodes still reach the monitor. The network between them may be cut, or the primary may refuse them. The monitor sees healthy nodes and does nothing.',
    effect: 'Nobody can write. No acknowledged commit is lost.',
    whatToDo: [
      'The log of a standby says why it cannot connect: press `l` on its row',
      'See whether the nodes reach each other: `pgaf triage`',
      'Repair what fails. The waiting commits then complete',
      'If the finding says to wait: wait, the monitor is about to fail over',
      'To accept commits without a standby, keep this order: `:maintenance on NODE` for each standby that is cut off, then `:set sync-standbys 0`',
    ],
    avoid: [
      'Do not set number_sync_standbys to 0 first: the primary would wait for a standby in the state apply_settings',
    ],
  },
  {
    code: 'asynchronous',
    name: 'no standby acknowledges commits',
    meaning: 'synchronous_standby_names is empty on the primary. A failover can lose acknowledged commits.',
    effect: 'Writes work. If the primary is lost, the newest commits are lost with it.',
    whatToDo: [
      'Bring the standbys back: `:container start NODE`',
      'When two standbys are healthy: `:set sync-standbys 1`',
    ],
  },
  {
    code: 'not-fenced',
    name: 'an old primary may still accept writes',
    meaning:
      'The monitor has replaced this node, and nothing proves that its PostgreSQL has stopped. Applications that still reach it can write there, and these writes will be lost.',
    effect: 'Writes work on the new primary. Writes on this node are lost when it follows the new primary.',
    whatToDo: [
      'Make sure that its machine is off, or that no application reaches it',
      'If you reach its host: `docker stop CONTAINER`. To have it back as a standby: `:container start NODE`',
    ],
  },
  {
    code: 'not-streaming',
    name: 'a standby receives nothing from the primary',
    meaning: 'The monitor finds the standby healthy, but the primary has no replication connection from it.',
    effect: 'Writes work as long as another standby acknowledges them. This standby gets older every second.',
    whatToDo: [
      'Its log says why it cannot connect: press `l` on its row',
      'See whether the two nodes reach each other: `pgaf triage`',
    ],
    avoid: ['Do not start a switchover until it streams again'],
  },
  {
    code: 'replay-paused',
    name: 'a standby receives WAL and does not replay it',
    meaning:
      'Somebody paused the replay, or it stopped at its recovery target after an election. In the second case resuming would promote the node, and two nodes would accept writes.',
    effect: 'Writes work. Queries on this standby return old data, and a failover to it takes longer.',
    whatToDo: [
      'Read its log: press `l` on its row',
      'If it says "pausing at the end of recovery": `:reclone NODE`',
      'If somebody paused it by hand, in its psql: `select pg_wal_replay_resume()`',
    ],
    avoid: ['Do not resume the replay before you have read its log: this may promote the node'],
  },
  {
    code: 'single',
    name: 'the cluster has no standby',
    meaning: 'There is one node. If its disk fails, the data is lost.',
    effect: 'Writes work. If the disk of this node fails, everything since the last backup is lost.',
    whatToDo: ['Add a node to the configuration, then: `pgaf bootstrap --plan` and `pgaf bootstrap`'],
  },
];
