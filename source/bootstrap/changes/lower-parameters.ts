import type {Action, Plan, Progress, Situation, Step} from '../../actions/action.ts';
import {worstChecksFirst} from '../../actions/checks/check.ts';
import {monitorOf, nodeNamed} from '../../actions/checks/cluster-facts.ts';
import {bothDone, stepsOf as stepsOfAction} from '../../actions/procedures/procedure.ts';
import {setPriority} from '../../actions/settings/set-priority.ts';
import {wouldStart} from '../../actions/setup/setup-guards.ts';
import {dockerExec, dockerOn} from '../../docker/container-command.ts';
import type {DesiredCluster, DesiredNode} from '../files/desired-cluster.ts';
import {parameterSteps} from '../plan/steps/server-steps.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {loweredParameters} from '../survey/lowered-parameters.ts';
import {primaryIn} from './application-password.ts';
import {allReported, isSettled, keeperChange} from './reconfigure-keepers.ts';

/**
 * Lowers parameters such as max_connections on the primary first, because a standby must not have lower values than its primary. PostgreSQL on the
 * primary is restarted. No standby may be promoted during that, because the old primary could not follow a node with higher values.
 */
export function parameterLowering(cluster: DesiredCluster, surveys: readonly HostSurvey[]): Action {
  const action = keeperChange(
    {
      id: 'bootstrap-lowering',
      usage: 'apply --rolling',
      title: 'Lower parameters on the primary',
      help: 'restart PostgreSQL of the primary with lower parameters, before the standbys get them',
      tier: 'service',
    },
    cluster,
    situation => plan(situation, cluster, surveys),
    primary => `${primary} has the lower parameters; its standbys are next`,
  );
  const starts = (situation: Situation) =>
    wouldStart(situation, monitorOf(situation)?.nodes.map(({name}) => name) ?? []);
  return {...action, preflight: situation => worstChecksFirst([...action.preflight(situation), ...starts(situation)])};
}

function plan(situation: Situation, cluster: DesiredCluster, surveys: readonly HostSurvey[]): Plan {
  const lowered = loweredParameters(cluster, surveys, monitorOf(situation));
  return {
    meaning: [
      `the primary gets ${lowered.map(({name, from, to}) => `${name} ${to} instead of ${from}`).join(', ')}`,
      'PostgreSQL of the primary restarts: open sessions end, and clients see about 5 s without a writable primary',
      'no standby can be promoted during that; then the standbys are restarted one after the other',
      'to resume after an interruption: the same command',
    ],
    steps: stepsOf(situation, cluster, surveys),
    confirmation: cluster.name,
    usualSeconds: 20,
    budgetSeconds: 300,
  };
}

function stepsOf(situation: Situation, cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly Step[] {
  const monitor = monitorOf(situation);
  const primary = primaryIn(situation, cluster);
  if (primary === undefined) return [];
  const standbys = cluster.nodes.filter(node => node !== primary && nodeNamed(situation, node.container) !== undefined);
  const {docker} = situation;
  const server = parameterSteps(cluster, primary, {surveys, monitor, docker}, true).steps;
  const priority = ({container}: DesiredNode, value: number, title: string) =>
    stepsOfAction(
      situation,
      setPriority.of({node: container, value: String(value)}),
      now => nodeNamed(now, container)?.candidatePriority === value,
    ).map(step => ({...step, title: `${container} ${title}`}));
  return [
    ...standbys.flatMap(node => priority(node, 0, 'cannot be promoted for now')),
    ...server.flatMap((step): readonly Step[] =>
      step.kind === 'server'
        ? [
            {
              kind: 'command',
              host: step.host,
              argv: step.argv,
              title: step.what,
              ...(step.input === '' ? {} : {input: step.input}),
            },
          ]
        : [],
    ),
    {
      kind: 'command',
      host: primary.host,
      argv: dockerExec(dockerOn(docker, primary.host), primary.container, [
        'sh',
        '-c',
        replayedScript,
        'replayed',
        String(primary.port),
        String(standbys.length),
      ]),
      title: `wait until the standbys have replayed the new parameters of ${primary.container}`,
      until: (before, now) =>
        bothDone(allReported(before, now), () => bothDone(runs(now, primary), () => isSettled(now, () => ''))),
    },
    ...standbys.flatMap(node => priority(node, node.candidatePriority, 'can be promoted again')),
  ];
}

/** The step is done when the keeper reports that PostgreSQL runs again. With the keeper's earlier report, the monitor would promote another node. */
function runs(now: Situation, {container}: DesiredNode): Progress {
  const node = nodeNamed(now, container);
  return node?.postgresRunning === true && node.health === 'good'
    ? {state: 'done', message: 'it runs'}
    : {state: 'pending', waitingFor: `pg_autoctl in ${container} to report that PostgreSQL runs`};
}

/** Waits until the standbys have replayed the lower values, because only then can they start with them. Arguments: port, number of standbys. */
const replayedScript = [
  'set -e; ask() { psql -XAtq -p "$port" -d postgres -c "$1"; }; port=$1;',
  'lsn=$(ask "select pg_current_wal_lsn()"); left=60;',
  `until [ "$(ask "select count(*) >= $2 from pg_stat_replication where replay_lsn >= '$lsn'")" = t ]; do`,
  '[ "$left" -gt 0 ] || { echo "not every standby has replayed $lsn" >&2; exit 1; }; left=$((left - 1)); sleep 1; done',
].join(' ');
