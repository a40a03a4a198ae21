import {gatherEvidence} from '../../cluster/analysis/evidence.ts';
import {
  candidateSetup,
  fetchesFromItself,
  isLeftBehind,
  lostPrimaryStates,
  rightfulWinners,
} from '../../cluster/analysis/failover/election.ts';
import {isGuarded} from '../../cluster/analysis/monitor/guard-state.ts';
import {hasLostItsWal} from '../../cluster/findings/replication/slot-findings.ts';
import {formatLsn} from '../../cluster/lsn.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {SetupReading} from '../../cluster/setup/setup-reading.ts';
import {literal, typedWord} from '../../text/quoting.ts';
import type {ActionKind, Check, Plan, Progress, Situation, Step} from '../action.ts';
import {allOf, available, hostIsReachable, knownNode, unavailable} from '../checks/availability.ts';
import {check} from '../checks/check.ts';
import {locateServer, monitorAge, monitorLocation, monitorOf, nodeNamed, postgresOf} from '../checks/cluster-facts.ts';
import {monitorIsFresh, withNode} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {aboutToBePrimary, acceptsWrites, becomesPrimary} from '../checks/node-states.ts';
import {withinGroupOfNode} from '../checks/one-group.ts';
import {monitorQuery, overruleStatement, withNodesLocked} from '../commands.ts';
import {keeperProcessOf, restartGuards, restartKeeperStep} from '../maintenance/restart-service.ts';
import {bothDone} from '../procedures/procedure.ts';
import {barrierBeside, lagChecks, lagPlan} from './lagging-successor.ts';
import {followerOf, movingNodes} from './new-primary.ts';
import {isSuccessor, overrulePlan, overruleWarning, refusalBeside} from './overrule-guard.ts';

/**
 * Ends an election in which the monitor has told the winner to fetch WAL from itself (R09). It promotes the node that has all WAL of the newest
 * timeline. That is the winner, unless the winner is a former primary that was never rewound, or needs WAL that was removed. It also lets a failover go ahead that the lag of the
 * standbys or the election guard prevents (R08).
 */
export const finishElection: ActionKind = {
  id: 'finish-election',
  usage: 'finish-election NODE',
  title: 'Finish election',
  help: 'end a stuck election: promote the node with the newest WAL',
  tier: 'service',
  of(request) {
    const name = request.node ?? '';
    return withinGroupOfNode({
      kind: finishElection,
      request,
      title: `Promotion of ${request.node ?? 'a node'}, to end the election`,
      tier: 'service',
      available(situation) {
        const known = allOf(
          knownNode(situation, request),
          hostIsReachable(situation, monitorLocation(situation)?.container),
        );
        if (!known.available) return known;
        return (winnerBeside(situation, name) ?? refusalBeside(situation, name) ?? barrierBeside(situation, name)) !==
          undefined
          ? available
          : unavailable(`no election waits for ${name} to fetch WAL`);
      },
      preflight: situation =>
        withNode(situation, name, (reading, node) => {
          const refusal = refusalBeside(situation, name);
          if (refusal !== undefined)
            return [monitorIsFresh(situation), isSuccessor(refusal.successors, node), overruleWarning(refusal.awaited)];
          const barrier = barrierBeside(situation, name);
          return [
            monitorIsFresh(situation),
            ...(barrier === undefined
              ? [...hasAllCommits(situation, reading, node), isOnNewestTimeline(situation, reading, node)]
              : lagChecks(situation, barrier, node)),
            keeperReports(situation, node),
          ];
        }),
      plan(situation) {
        const refusal = refusalBeside(situation, name);
        if (refusal !== undefined) return overrulePlan(situation, refusal, name);
        const barrier = barrierBeside(situation, name);
        return barrier === undefined ? plan(situation, name) : lagPlan(situation, barrier, name);
      },
      verify(before, now, steps) {
        const refusal = refusalBeside(before, name);
        if (refusal !== undefined) return hasSuccessor(now, refusal.awaited, refusal.standbys);
        const barrier = barrierBeside(before, name);
        if (barrier !== undefined) return hasSuccessor(now, barrier.lost, barrier.successors);
        // Only the winner has tried to fetch WAL.
        const restart = winnerBeside(before, name)?.name === name ? steps[1]?.state : 'succeeded';
        const isRestarting = restart === 'waiting' || restart === 'running' || restart === 'watching';
        return bothDone(isPrimary(now, name), () =>
          isRestarting
            ? {state: 'pending', waitingFor: `the restart of pg_autoctl on ${name}`}
            : {state: 'done', message: `${name} is the primary${restart === 'succeeded' ? '' : formatTarget(name)}`},
        );
      },
      identity: situation => nodeIdentity(situation, name),
    });
  },
};

/** The node that was told to fetch WAL, in the group of this node. */
function winnerBeside(situation: Situation, name: string): MonitorNode | undefined {
  const own = nodeNamed(situation, name)?.group;
  return monitorOf(situation)?.nodes.find(
    ({group, assignedState}) => group === own && assignedState === 'fast_forward',
  );
}

function setupOf(situation: Situation, node: MonitorNode): SetupReading | undefined {
  return candidateSetup(locateServer(situation, node.name)?.host.nodeSetup, node, situation.now);
}

function hasAllCommits(situation: Situation, {nodes}: MonitorReading, node: MonitorNode): readonly Check[] {
  const winner = winnerBeside(situation, node.name) ?? node;
  const isStuck = fetchesFromItself(winner, nodes);
  if (winner.id === node.id) return [hasNewestWal(node, isStuck)];
  const isRightful = rightfulWinners(winner, nodes).some(({id}) => id === node.id);
  if (!isStuck && needsRemovedWal(situation, winner)) return [hasNewestWal(node, isRightful)];
  const isOld = isLeftBehind(setupOf(situation, winner), nodes);
  return [
    hasNewestWal(node, isStuck && isRightful),
    {
      ...check('setup-winner', isOld, `the WAL of ${winner.name} is of an old timeline`, '', {
        fault: `${winner.name} has won the election, and may have commits that ${node.name} lacks`,
        remedy: 'the finding R09 names the node to promote',
      }),
      absolute: true,
    },
  ];
}

function needsRemovedWal({snapshot, now}: Situation, {id}: MonitorNode): boolean {
  const evidence = gatherEvidence(snapshot, now);
  return evidence.nodes.some(node => node.row?.id === id && hasLostItsWal(evidence, node));
}

function hasNewestWal(node: MonitorNode, holds: boolean): Check {
  const position = node.lsn === undefined ? 'its position is not known' : `it is at ${formatLsn(node.lsn)}`;
  return {
    ...check('newest-wal', holds, `no node has newer WAL than ${node.name}`, position, {
      fault: `another node has more WAL than ${node.name}: its promotion would lose commits`,
      remedy: `let ${node.name} fetch that WAL: pgaf explain R09`,
    }),
    absolute: true,
  };
}

/** The monitor's row has the timeline that pg_autoctl remembers. Only the control file has the real one. */
function isOnNewestTimeline(situation: Situation, {nodes}: MonitorReading, node: MonitorNode): Check {
  const own = setupOf(situation, node)?.timeline;
  const others = nodes.filter(other => other !== node);
  const newest = Math.max(
    0,
    ...others.flatMap(({name, timeline}) => [timeline, postgresOf(situation, name)?.timeline ?? 0]),
  );
  const title = `${node.name} is on the newest timeline`;
  if (own === undefined)
    return check('setup-timeline', false, title, 'not known', {
      fault: `pgaf could not read the timeline of ${node.name} from its control file`,
      remedy: `try again; before you force it, pg_controldata in its container has to show timeline ${newest} or higher`,
    });
  return {
    ...check('setup-timeline', own >= newest, title, `its control file has timeline ${own}`, {
      fault: `${node.name} is on timeline ${own}, and another node on ${newest}: its promotion would lose the commits since that failover`,
      remedy: 'the finding R09 names the node to promote',
    }),
    absolute: true,
  };
}

/** A pg_autoctl that tries to fetch WAL from itself reports only once in 7 s. */
const silentSeconds = 20;

function keeperReports(situation: Situation, {name, reportAgeSeconds}: MonitorNode): Check {
  return check('reports', reportAgeSeconds + monitorAge(situation) <= silentSeconds, `${name} reports`, '', {
    fault: `pg_autoctl of ${name} does not report, so it would not promote PostgreSQL`,
    remedy: `:container start ${typedWord(name)}`,
  });
}

function plan(situation: Situation, name: string): Plan {
  const node = nodeNamed(situation, name);
  const winner = winnerBeside(situation, name) ?? node;
  const passedOver = winner?.name === name ? undefined : winner?.name;
  // The guard allows no other winner.
  const overrules = passedOver !== undefined && isGuarded(monitorOf(situation));
  const statement = node && winner && promotionStatement(node, winner, overrules);
  const promotion = statement === undefined ? undefined : monitorQuery(situation, withNodesLocked(statement));
  return {
    meaning: [
      `${name} becomes the primary within seconds`,
      'it has the newest WAL, so no synchronous commit is lost',
      passedOver === undefined
        ? 'the other nodes follow it, and need no new copy'
        : `${passedOver} can follow it only after a rewind or a new copy`,
    ],
    steps:
      promotion === undefined
        ? []
        : [
            {...promotion, title: `Tell ${name} to promote`, until: (_before, now) => isPrimary(now, name)},
            ...(passedOver === undefined ? forgetTarget(situation, name) : []),
          ],
    confirmation: name,
    usualSeconds: 15,
    budgetSeconds: 120,
  };
}

/** The statement repeats the checks of states and LSNs, because a node may have reported since. A winner that is passed over stops fetching. */
function promotionStatement({id}: MonitorNode, winner: MonitorNode, overrules: boolean): string {
  const both = 'pgautofailover.node chosen, pgautofailover.node winner';
  const isUnchanged = [
    `chosen.nodeid = ${id} AND winner.nodeid = ${winner.id}`,
    "AND chosen.reportedstate = 'report_lsn' AND chosen.goalstate IN ('report_lsn', 'fast_forward')",
    "AND winner.reportedstate = 'report_lsn' AND winner.goalstate = 'fast_forward'",
    'AND NOT EXISTS (SELECT FROM pgautofailover.node WHERE formationid = chosen.formationid AND groupid = chosen.groupid AND nodeid <> winner.nodeid',
    `AND reportedlsn > chosen.reportedlsn AND reportedstate NOT IN (${lostPrimaryStates.map(literal).join(', ')}))`,
  ].join(' ');
  return [
    ...(overrules ? [`${overruleStatement(`node.nodeid = ${id} AND ${isUnchanged}`, `, ${both}`)};`] : []),
    'UPDATE pgautofailover.node n SET statechangetime = now(),',
    "goalstate = CASE n.nodeid WHEN chosen.nodeid THEN 'prepare_promotion' ELSE n.reportedstate END",
    `FROM ${both} WHERE n.nodeid IN (chosen.nodeid, winner.nodeid) AND ${isUnchanged}`,
  ].join(' ');
}

/** After any fast_forward, pg_autoctl remembers the recovery target. The node could not follow another primary after its next demotion. */
function forgetTarget(situation: Situation, name: string): readonly Step[] {
  const place = locateServer(situation, name);
  if (place === undefined) return [];
  const origin = (now: Situation) => keeperProcessOf(now, name)?.origin;
  const isImpossible = (now: Situation) =>
    origin(now) === undefined || origin(now) === 'created' || restartGuards(now, name, 'node-active').length > 0;
  return [
    {
      ...restartKeeperStep(situation, place, name),
      // pgaf reads the setup again once PostgreSQL runs. Only that reading says how pg_autoctl was started.
      ready: now =>
        origin(now) === undefined && (nodeNamed(now, name)?.stateAgeSeconds ?? 0) < silentSeconds
          ? {state: 'pending', waitingFor: `the files of ${name} to be read`}
          : {state: 'done', message: 'they were read'},
      holds: isImpossible,
    },
  ];
}

/** Among standbys of equal priority, the monitor chooses. */
function hasSuccessor(now: Situation, lost: MonitorNode, successors: readonly MonitorNode[]): Progress {
  const rows = monitorOf(now)?.nodes ?? [];
  const promoted = rows.find(row => acceptsWrites(row) && successors.some(({id}) => id === row.id));
  if (promoted !== undefined) return isPrimary(now, promoted.name);
  return rows.some(row => row.id === lost.id && acceptsWrites(row) && row.postgresRunning && row.reportAgeSeconds < 3)
    ? {state: 'unchanged', message: `${lost.name} is back, and stays the primary`}
    : {state: 'pending', waitingFor: 'the monitor to promote a standby'};
}

function formatTarget(name: string): string {
  return `. Its pg_autoctl could not be restarted: after the next switchover, type :container restart ${typedWord(name)}`;
}

function isPrimary(now: Situation, name: string): Progress {
  const [reading, node] = [monitorOf(now), nodeNamed(now, name)];
  if (reading === undefined || node === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  if (winnerBeside(now, name) !== undefined)
    return {state: 'unchanged', message: `${name} was not promoted: another node has reported more WAL`};
  const other = reading.nodes.find(each => each !== node && each.group === node.group && acceptsWrites(each));
  if (other !== undefined && !acceptsWrites(node))
    return {state: 'unchanged', message: `the monitor has promoted ${other.name}, and not ${name}`};
  if (!acceptsWrites(node)) return {state: 'pending', waitingFor: movingNodes(reading)};
  const follower = node.reportedState === 'primary' ? undefined : followerOf(reading, node);
  if (follower !== undefined) return {state: 'pending', waitingFor: `${follower.name} to follow ${name}`};
  return aboutToBePrimary(reading) === node
    ? {state: 'pending', waitingFor: becomesPrimary(node)}
    : {state: 'done', message: `${name} is the primary`};
}
