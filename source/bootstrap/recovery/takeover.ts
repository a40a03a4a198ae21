import type {CommandStep, Situation, Step} from '../../actions/action.ts';
import {parallelSteps} from '../../actions/run/parallel-steps.ts';
import {containerOfRouter} from '../../cluster/analysis/routers.ts';
import {formatLsn} from '../../cluster/lsn.ts';
import {isCreatedByPgaf} from '../../cluster/readings/containers/start-script-revision.ts';
import type {ClusterNote} from '../../cluster/readings/notes/cluster-note.ts';
import {current} from '../../cluster/sample.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {bad, good} from '../../outcome/outcome.ts';
import {programText} from '../../programs/program-text.ts';
import {fewNames} from '../../text/words.ts';
import type {BootstrapContext} from '../apply/inspect-hosts.ts';
import type {DesiredNode} from '../files/desired-cluster.ts';
import {startScriptValues} from '../files/start-script.ts';
import type {LostVm} from './loss.ts';
import {clearingSteps, dockerOf, hostStep, noteSteps, readingOf} from './recovery-steps.ts';
import {onNodeFiles, type SurvivingNode} from './survivors.ts';
import {type EndOfWal, newestOf, parseEndOfWal} from './takeover-rules.ts';

type Hosts = Pick<Situation['snapshot'], 'hosts'>;

/** The states of a primary from which pg_autoctl can go to single. */
const primaryRoles = ['single', 'primary', 'wait_primary', 'join_primary', 'apply_settings', 'stop_replication'];

export function runningPrimaries(seen: Hosts, survivors: readonly SurvivingNode[]): readonly SurvivingNode[] {
  return survivors.filter(({node, role}) => primaryRoles.includes(role) && readingOf(seen, node)?.inRecovery === false);
}

/** The steps that give VMs up, leave one survivor as the primary, and choose the VM of the new monitor. `note` already has the lost VMs. */
export function takeoverSteps(
  work: BootstrapContext,
  lost: readonly LostVm[],
  survivors: readonly SurvivingNode[],
  note: ClusterNote,
): readonly Step[] {
  const seen = work.adapters.snapshot();
  const nodes = survivors.map(({node}) => node);
  return [
    // From here on a lost VM fences itself if it comes back, and only a recovery may change the cluster.
    ...noteSteps(
      work,
      nodes.filter(node => readingOf(seen, node) !== undefined),
      `note the loss of ${lost.map(({host}) => host).join(' and ')}`,
      note,
    ),
    ...lost.flatMap(({host}) => fencingSteps(work, seen, host)),
    ...withoutMonitorSteps(work, survivors, chosen =>
      monitorPlaceSteps(work, nodes, chosen, {...note, serial: note.serial + 1}),
    ),
  ];
}

/** The steps after which no survivor listens to the old monitor, and one of them is the primary. */
export function withoutMonitorSteps(
  work: BootstrapContext,
  survivors: readonly SurvivingNode[],
  afterPromotion: (primary: DesiredNode) => readonly Step[],
): readonly Step[] {
  const seen = work.adapters.snapshot();
  const nodes = survivors.map(({node}) => node);
  const [primary] = runningPrimaries(seen, survivors);
  // A standby that streams from a surviving primary keeps acknowledging its commits.
  const followers = survivors.filter(({node, role}) => {
    const {receiverStatus} = readingOf(seen, node) ?? {};
    return primary?.role === 'primary' && role === 'secondary' && receiverStatus === 'streaming';
  });
  const staying = primary === undefined ? [] : [primary, ...followers];
  const detached = survivors.filter(each => !staying.includes(each));
  const ends = new Map<DesiredNode, EndOfWal>();
  const choice: Step = {
    kind: 'function',
    host: nodes[0]?.host ?? '',
    title: 'choose the node with the newest WAL',
    async work() {
      const newest = newestOf(
        [...ends]
          .map(([node, end]) => ({node, candidatePriority: node.candidatePriority, ...end}))
          .toSorted((a, b) => nodes.indexOf(a.node) - nodes.indexOf(b.node)),
      );
      if (newest === undefined || ends.size < nodes.length)
        return bad('command-failed', 'a node has not reported where its WAL ends');
      const title = `promote ${newest.node.container}, at ${formatLsn(newest.lsn)} of timeline ${newest.timeline}`;
      return good([singleStep(work, newest.node, title), ...afterPromotion(newest.node)]);
    },
  };
  const leave = `set -e\n${programText('recovery/leave-monitor.sh')}! grep -qx pg_autoctl /proc/1/comm || pg_autoctl reload`;
  return [
    ...parallelSteps(staying.map(({node}) => inNode(work, node, 'continue without the old monitor', leave))),
    ...(primary === undefined || followers.length > 0
      ? []
      : [singleStep(work, primary.node, `let ${primary.node.container} commit without a standby`)]),
    ...detachSteps(work, detached, ends),
    ...(primary === undefined ? [choice] : afterPromotion(primary.node)),
  ];
}

function inNode(work: BootstrapContext, {host, container}: DesiredNode, title: string, script: string): CommandStep {
  return hostStep(host, title, dockerExec(dockerOf(work, host), container, ['sh', '-c', script]));
}

/** In a network partition, pgaf may still reach the VM that the others have lost. */
function fencingSteps(work: BootstrapContext, {hosts}: Hosts, host: string): readonly Step[] {
  const lost = hosts.find(({name}) => name === host);
  const {containers, link, node, monitor} = lost ?? {};
  const names = ((current(link) && current(containers)) ?? [])
    .filter(each => [node?.container, monitor?.container].includes(each.name) && isCreatedByPgaf(each))
    .map(({name}) => name);
  // Its router would hold clients that could try the next address.
  const router = lost && containerOfRouter(lost);
  const stopped = router === undefined ? names : [...names, router.name];
  const docker = dockerOf(work, host);
  return names.length === 0
    ? []
    : [
        hostStep(host, `${host}: keep Docker from starting ${fewNames(names)}`, [
          ...docker,
          'update',
          '--restart=no',
          ...names,
        ]),
        hostStep(host, `${host}: stop ${fewNames(stopped)}`, [...docker, 'stop', '-t', '5', ...stopped]),
      ];
}

/** Restarts nodes as standbys that follow nobody, and puts into `ends` where their WAL ends. */
function detachSteps(
  work: BootstrapContext,
  survivors: readonly SurvivingNode[],
  ends: Map<DesiredNode, EndOfWal>,
): readonly Step[] {
  const names = fewNames(survivors.map(({node}) => node.container));
  const onEach = (title: string, argv: (docker: readonly string[], survivor: SurvivingNode) => readonly string[]) =>
    parallelSteps(survivors.map(each => hostStep(each.node.host, title, argv(dockerOf(work, each.node.host), each))));
  const replay = ({node}: SurvivingNode): CommandStep => ({
    ...inNode(work, node, 'wait until all received WAL is replayed', programText('recovery/end-of-wal.sh')),
    // The script ends when the replay makes no progress.
    deadlineSeconds: undefined,
    read(line) {
      const end = parseEndOfWal(line);
      if (end !== undefined) ends.set(node, end);
    },
  });
  return [
    ...onEach(`stop ${names}`, (docker, {node}) => [...docker, 'stop', '-t', '15', node.container]),
    ...onEach(`detach ${names} from the old monitor`, (docker, each) =>
      onNodeFiles(docker, each, programText('recovery/detach.sh', startScriptValues)),
    ),
    ...onEach(`start ${names}`, (docker, {node}) => [...docker, 'start', node.container]),
    ...parallelSteps(survivors.map(replay)),
  ];
}

/** A pg_autoctl that has not noticed yet that it has no monitor overwrites the assigned state, so that is repeated. */
function singleStep(work: BootstrapContext, node: DesiredNode, title: string): CommandStep {
  return {
    ...inNode(work, node, title, 'until timeout 5 pg_autoctl do fsm assign single >/dev/null; do sleep 1; done'),
    until(_before, {snapshot}) {
      const reading = readingOf(snapshot, node);
      return reading?.inRecovery === false && !reading.readOnly && reading.synchronousStandbyNames === ''
        ? {state: 'done', message: `${node.container} accepts writes`}
        : {state: 'pending', waitingFor: `${node.container} to accept writes`};
    },
  };
}

/** Chooses a standby's VM for the monitor. It may have the old monitor, or have had one, whose data would now be wrong. */
function monitorPlaceSteps(
  work: BootstrapContext,
  nodes: readonly DesiredNode[],
  primary: DesiredNode,
  note: ClusterNote,
): readonly Step[] {
  const standbys = nodes.filter(node => node !== primary);
  const {host, container} = standbys.toSorted((a, b) => b.candidatePriority - a.candidatePriority).at(-1) ?? primary;
  return [
    {
      kind: 'function',
      host,
      title: `${primary.container} accepts writes; check ${host} for the monitor`,
      async work() {
        const clearing = await clearingSteps(work, host, undefined, work.adapters.now());
        return clearing.ok ? good(clearing.value.steps) : clearing;
      },
    },
    ...noteSteps(work, nodes, `note that ${host} gets the monitor`, {...note, monitorBeside: container}),
  ];
}
