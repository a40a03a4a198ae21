import {fetchesFromItself} from '../../cluster/analysis/election.ts';
import {formatLsn} from '../../cluster/lsn.ts';
import {writableStates} from '../../cluster/replication-state.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/snapshot.ts';
import {literal, typedWord} from '../../text/quoting.ts';
import type {ActionKind, Check, Plan, Progress, Situation, Step} from '../action.ts';
import {allOf, available, hostIsReachable, knownNode, unavailable} from '../checks/availability.ts';
import {check} from '../checks/check.ts';
import {monitorAge, monitorOf, monitorPlace, nodeNamed, placeOf, postgresOf} from '../checks/cluster-facts.ts';
import {monitorIsFresh, withNode} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {aboutToBePrimary, acceptsWrites, becomesPrimary} from '../checks/node-states.ts';
import {withinGroupOfNode} from '../checks/one-group.ts';
import {monitorQuery, withNodesLocked} from '../commands.ts';
import {keeperProcessOf, restartGuards, restartKeeperStep} from '../maintenance/restart-service.ts';
import {both} from '../procedures/procedure.ts';
import {setupsIn} from '../setup/setup-guards.ts';
import {followerOf, movingNodes} from './new-primary.ts';

/** Ends an election in which the monitor has told the winner to fetch WAL from itself (R09). The winner has all WAL, so it is promoted at once. */
export const finishElection: ActionKind = {
  id: 'finish-election',
  usage: 'finish-election NODE',
  title: 'Finish election',
  help: 'promote the winner of an election that waits for WAL it has',
  tier: 'service',
  of(request) {
    const name = request.node ?? '';
    return withinGroupOfNode({
      kind: finishElection,
      request,
      title: `Promotion of ${request.node ?? 'a node'}, which has won the election`,
      tier: 'service',
      available(situation) {
        const known = allOf(
          knownNode(situation, request),
          hostIsReachable(situation, monitorPlace(situation)?.container),
        );
        if (!known.available) return known;
        return nodeNamed(situation, name)?.assignedState === 'fast_forward'
          ? available
          : unavailable(`no election waits for ${name} to fetch WAL`);
      },
      preflight: situation =>
        withNode(situation, name, (reading, node) => [
          monitorIsFresh(situation),
          hasNewestWal(reading, node),
          isOnNewestTimeline(situation, reading, node),
          keeperReports(situation, node),
        ]),
      plan: situation => plan(situation, name),
      verify(_before, now, steps) {
        const restart = steps[1]?.state;
        const isRestarting = restart === 'waiting' || restart === 'running' || restart === 'watching';
        return both(isPrimary(now, name), () =>
          isRestarting
            ? {state: 'pending', waitingFor: `the restart of pg_autoctl on ${name}`}
            : {state: 'done', message: `${name} is the primary${restart === 'succeeded' ? '' : targetWords(name)}`},
        );
      },
      identity: situation => nodeIdentity(situation, name),
    });
  },
};

function hasNewestWal({nodes}: MonitorReading, node: MonitorNode): Check {
  const position = node.lsn === undefined ? 'its position is not known' : `it is at ${formatLsn(node.lsn)}`;
  return {
    ...check('newest-wal', fetchesFromItself(node, nodes), `no node has more WAL than ${node.name}`, position, {
      fault: `another node has more WAL than ${node.name}: its promotion would lose commits`,
      remedy: `let ${node.name} fetch that WAL: pgaf explain R09`,
    }),
    absolute: true,
  };
}

/** The monitor's row has the timeline that pg_autoctl remembers. Only the control file has the real one. */
function isOnNewestTimeline(situation: Situation, {nodes}: MonitorReading, node: MonitorNode): Check {
  const own = setupsIn(situation).setups.get(node.name)?.timeline;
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
      remedy: `let the election choose another node: :force drop ${typedWord(node.name)}`,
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
  const promotion = node && monitorQuery(situation, withNodesLocked(promotionStatement(node)));
  return {
    meaning: [
      `${name} becomes the primary within seconds, and the other nodes follow it`,
      'it has the newest WAL, so no commit is lost and no node needs a new copy',
    ],
    steps:
      promotion === undefined
        ? []
        : [
            {...promotion, title: `Tell ${name} to promote`, until: (_before, now) => isPrimary(now, name)},
            ...forgetTarget(situation, name),
          ],
    confirmation: name,
    usualSeconds: 15,
    budgetSeconds: 120,
  };
}

/** The statement repeats the condition of `fetchesFromItself`, because a node may have reported since the checks ran. */
function promotionStatement({id}: MonitorNode): string {
  return [
    "UPDATE pgautofailover.node n SET goalstate = 'prepare_promotion', statechangetime = now()",
    `WHERE nodeid = ${id} AND reportedstate = 'report_lsn' AND goalstate = 'fast_forward'`,
    'AND NOT EXISTS (SELECT FROM pgautofailover.node WHERE formationid = n.formationid AND groupid = n.groupid',
    `AND reportedlsn > n.reportedlsn AND reportedstate NOT IN (${writableStates.map(literal).join(', ')}))`,
  ].join(' ');
}

/** After any fast_forward, pg_autoctl remembers the recovery target. The node could not follow another primary after its next demotion. */
function forgetTarget(situation: Situation, name: string): readonly Step[] {
  const place = placeOf(situation, name);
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

function targetWords(name: string): string {
  return `. Its pg_autoctl could not be restarted: after the next switchover, type :container restart ${typedWord(name)}`;
}

function isPrimary(now: Situation, name: string): Progress {
  const [reading, node] = [monitorOf(now), nodeNamed(now, name)];
  if (reading === undefined || node === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  if (node.assignedState === 'fast_forward')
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
