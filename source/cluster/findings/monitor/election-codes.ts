import type {ExplainedCode} from '../../codes/explained-code.ts';

export const electionCodes = [
  {
    code: 'R05',
    topic: 'elections',
    symptoms: ['noTakeover'],
    name: 'the election waits for a node that does not report',
    meaning:
      'The primary is lost. Before the monitor promotes a standby, every node in the replication quorum has to report its WAL position, because any of them may have the newest commits. One of them does not report.',
    effect: 'Nobody can write until the node reports. Nothing is lost if it comes back.',
    whatToDo: [
      'Bring the missing node back: `:container start NODE`. The election then completes within seconds',
      'Without the console, on its host: `docker start CONTAINER`',
      'Only if the node is lost for good: `:force drop NODE`. Commits that only this node had are lost',
    ],
    avoid: ['Do not drop the missing node as long as it can be started: it may have commits that no other node has'],
  },
  {
    code: 'R06',
    topic: 'elections',
    symptoms: ['noTakeover'],
    name: 'the election has too few candidates',
    meaning:
      'An election needs one standby more than number_sync_standbys. A node in maintenance, or outside the replication quorum, does not count.',
    effect: 'Nobody can write until the maintenance ends. No acknowledged commit is lost.',
    whatToDo: [
      'End the maintenance: `:maintenance off NODE`',
      'For a long absence of a standby, next time: `:outage begin NODE` keeps failover possible',
    ],
    avoid: ['Do not promote a node manually: the monitor would not know it'],
  },
  {
    code: 'R07',
    topic: 'elections',
    symptoms: ['changeHangs'],
    name: 'a switchover was started while a standby was down',
    meaning:
      'The primary has given up its role, and the election waits for a standby that does not report. pg_auto_failover does not check this before a switchover. pgaf does, and refuses it.',
    effect: 'Nobody can write until the standby reports. No acknowledged commit is lost.',
    whatToDo: [
      'Bring the missing node back: `:container start NODE`. The election then completes within seconds',
      'Without the console, on its host: `docker start CONTAINER`',
    ],
    avoid: ['Do not start another switchover or failover'],
  },
  {
    code: 'R08',
    topic: 'elections',
    symptoms: ['noTakeover'],
    name: 'all nodes have reported, and none is chosen',
    meaning:
      'No node may be promoted: every candidate priority is 0, or the monitor finds the candidates unhealthy or too far behind the old primary. Or the election guard refuses, because an absent node may have the only copy of a commit: a primary that had no synchronous standby, or a standby of the quorum.',
    effect: 'Nobody can write. Nothing is lost if the absent node comes back.',
    whatToDo: [
      'If a node may have the only copy of a commit: start it, or end its maintenance. `:finish-election NODE` overrules the guard, and loses the commits that only the absent node has',
      'If every priority is 0: `:set NODE priority 50`, for the node with the newest data',
      'If the standbys are too far behind: bring the old primary back, or `:finish-election NODE`, which first says what would be lost',
      'Otherwise read the message of the monitor in the finding. It names the node to repair',
    ],
    avoid: ['Do not promote a node manually: the monitor would not know it'],
  },
  {
    code: 'R09',
    topic: 'elections',
    symptoms: ['noTakeover'],
    name: 'the next primary cannot fetch the WAL it lacks',
    meaning:
      'The chosen standby has to copy the newest WAL from another standby before it is promoted. That standby is away, or does not let it connect. A node with an old timeline (stale-timeline, or without the election guard a former primary that was not rewound) may also wait for WAL from itself.',
    effect: 'Nobody can write. If a standby is away, it has the newest commits.',
    whatToDo: [
      'If the finding names a node to promote: `:finish-election NODE`, or press `!`. No commit is lost',
      'Otherwise bring the standby with the newest data back: `:container start NODE`',
      'If it runs: check that its pg_hba.conf admits the chosen node',
      'Only if the chosen node can never get its WAL: `:force drop NODE`',
    ],
    avoid: [
      'Do not drop that standby: its newest commits would be lost',
      'Do not start the election again: it may then choose a node with less WAL',
    ],
  },
  {
    code: 'R10',
    topic: 'elections',
    symptoms: ['noTakeover'],
    name: 'the next primary does not finish its promotion',
    meaning:
      'The monitor has chosen a standby, and its pg_autoctl does not complete the promotion. A wait of primary_demote_timeout (30 s by default) is normal after a lost primary; this one is longer.',
    effect: 'Nobody can write. No acknowledged commit is lost.',
    whatToDo: [
      'Read its log: press `l` on its row',
      'Restart its container. pgaf does not do that during an election, so type it on its host: `docker restart CONTAINER`',
      'If its machine is down: bring it back. If it never comes back, and the finding offers it: `:force drop NODE`',
    ],
    avoid: ['Do not start a second failover'],
  },
  {
    code: 'R27',
    topic: 'elections',
    symptoms: ['noTakeover'],
    name: 'the primary is silent, and there is no failover',
    meaning:
      'The monitor replaces a primary only if a healthy standby may be promoted and the election can complete. The finding names what is missing.',
    effect:
      'Nobody can write until the obstacle is removed, or until the primary is back. No acknowledged commit is lost.',
    whatToDo: [
      'Remove the obstacle that the finding names: `:container start NODE` or `:maintenance off NODE`. The failover then starts automatically',
      'Or bring the primary itself back',
      'If every standby has candidate priority 0, allow one to take over: `:set NODE priority 50`. The failover then starts automatically',
    ],
    avoid: ['Do not drop the primary: it may have commits that no other node has'],
  },
  {
    code: 'next-failover-blocks',
    topic: 'elections',
    symptoms: ['nextFailure'],
    name: 'no failover is possible now',
    meaning:
      'The primary works. If it were lost now, the election could not complete, because a standby is silent or in maintenance. Writes would stop until that standby is back.',
    effect: 'Writes work. If the primary is lost now, nobody can write until the standby is back.',
    whatToDo: ['Bring the standby back now: `:container start NODE` or `:maintenance off NODE`'],
    avoid: ['Do not start a switchover, and do not restart the primary, until the standby is back'],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../../codes/finding-code.ts' {
  interface FindingCodes {
    election: typeof electionCodes;
  }
}
