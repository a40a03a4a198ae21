import {canTakeWrites, statesOf} from '../../cluster/replication-state.ts';
import type {MonitorNode} from '../../cluster/servers/monitor-reading.ts';
import {dockerRun} from '../../docker/container-command.ts';
import {typedWord} from '../../text/quoting.ts';
import {sentence} from '../../text/words.ts';
import type {Check, CommandStep, Progress, Situation, Step} from '../action.ts';
import {check} from '../checks/check.ts';
import {
  failedCopyOn,
  isSecondary,
  monitorAge,
  monitorLocation,
  monitorOf,
  nodeIn,
  nodeLocations,
  postgresOf,
  primaryOf,
  progressOfNode,
  type ServerLocation,
} from '../checks/cluster-facts.ts';
import {describeNode} from '../checks/guards.ts';
import {lastReport} from '../checks/node-fault.ts';
import {docker, ownerIn} from '../commands.ts';
import {containerAtLocation, isSilent, isStopped, silentSeconds} from './leaving.ts';

/** A standby that stays in one state for this many seconds without streaming or other progress is stuck, and needs help. */
const stuckSeconds = 30;
/** How long a node may show no progress before its step fails. */
const patienceMs = 10_000;

/**
 * The steps that make an unregistered node a standby again. A container whose command is `pg_autoctl create postgres … --run` registers when it
 * starts. A container with `pg_autoctl run` refuses to register (R15). For that kind, `pg_autoctl create` first runs on its files, with the settings
 * from the node's own configuration file.
 */
export function joiningSteps(situation: Situation, place: ServerLocation): readonly Step[] {
  const start: Step = {
    ...docker(situation, place, ['start', place.container]),
    until: (_before, now) => joinProgress(now, place),
  };
  const policy = usualRestartPolicy(situation, place);
  const restart: Step = {
    ...docker(situation, place, ['update', `--restart=${policy}`, place.container]),
    title: 'let docker start it again after a reboot',
    holds: now => containerAtLocation(now, place)?.restartPolicy === policy,
  };
  return place.inspected?.making?.command === 'run'
    ? [...createAgain(situation, place), restart, start]
    : [restart, start];
}

/** Whether the container can bring its node back, and whether there is a primary that it can follow (R39). */
export function joiningGuards(situation: Situation, place: ServerLocation): readonly Check[] {
  const command = place.inspected?.making?.command;
  return [
    check(
      'command',
      command === 'create' || command === 'run',
      `it is known how ${place.container} comes up`,
      command === 'create'
        ? 'its command is pg_autoctl create postgres … --run: it registers when it starts'
        : command === 'run'
          ? 'its command is pg_autoctl run: the node is registered before it starts'
          : 'its command is neither pg_autoctl create postgres … --run nor pg_autoctl run',
      {
        fault: `pgaf cannot tell how ${place.container} joins the cluster`,
        remedy: 'its command is neither pg_autoctl create postgres … --run nor pg_autoctl run',
      },
    ),
    hasPrimaryToFollow(situation, nodeIn(situation, place)?.group),
  ];
}

/** R39: the monitor accepts a new standby only while the primary is in a stable state and reports. */
export function hasPrimaryToFollow(situation: Situation, group?: number): Check {
  const reading = monitorOf(situation);
  const primary = reading === undefined ? undefined : primaryOf(reading, group);
  const title = 'there is a primary to follow, in a stable state';
  if (primary === undefined) {
    const fault = reading === undefined ? 'the monitor does not answer' : 'no node is the primary now';
    return check('primary', false, title, fault, {fault, remedy: 'wait, then try again'});
  }
  const age = monitorAge(situation);
  const silent = isSilent(situation, primary);
  const stable = primary.reportedState === primary.assignedState && !silent;
  return check('primary', stable, title, `${primary.name}: ${describeNode(primary, age)}`, {
    fault: silent
      ? lastReport(primary, age, silentSeconds)
      : `the primary ${primary.name} is changing its state (${statesOf(primary)})`,
    remedy: 'a standby can join only while the primary is stable and reports (R39)',
  });
}

/** After a drop, waits until the primary has applied its new settings. Does not wait for a silent primary. */
export function primarySettles(situation: Situation, group: number | undefined): Progress {
  const moving = monitorOf(situation)?.nodes.find(
    node =>
      (group === undefined || node.group === group) &&
      canTakeWrites(node.assignedState) &&
      (node.reportedState !== node.assignedState || node.assignedState === 'apply_settings') &&
      !isSilent(situation, node),
  );
  return moving === undefined
    ? {state: 'done', message: 'the primary is in a stable state'}
    : {state: 'pending', waitingFor: `${moving.name}: ${statesOf(moving)}`};
}

/** Done when the node is registered and is a secondary on the primary's timeline. Otherwise describes what the node does, or why it cannot join. */
export function joinProgress(now: Situation, place: ServerLocation): Progress {
  const reading = monitorOf(now);
  if (reading === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  const node = nodeIn(now, place);
  const ended = isStopped(now, place) ? containerAtLocation(now, place)?.exitCode : undefined;
  if (ended !== undefined)
    return {state: 'unchanged', message: `${place.container} has exited with status ${ended}: its log (l) says why`};
  if (node === undefined) return {state: 'pending', waitingFor: `${place.container} to register with the monitor`};
  const failure = failedCopyOn(now, place.host.name);
  if (failure !== undefined) return {state: 'unchanged', message: failure};
  const primary = primaryOf(reading, node.group);
  if (primary !== undefined && isSecondary(node) && node.timeline === primary.timeline)
    return {state: 'done', message: `${node.name} is secondary on timeline ${node.timeline}, behind ${primary.name}`};
  if (!doesNotFollow(now, node))
    return {state: 'pending', waitingFor: `${node.name}: ${node.reportedState} -> ${node.assignedState}`};
  const message = whyNotFollowing(now, node, primary?.name ?? 'any node');
  return {state: 'unchanged', message, provenAfterMs: patienceMs};
}

/** Explains why a node does not follow the primary. In `init` and `wait_standby` it has no data yet that could have diverged. */
function whyNotFollowing({assessment}: Situation, {name, reportedState}: MonitorNode, primary: string): string {
  const finding = assessment.findings.find(({node, severity}) => node === name && severity !== 'info');
  const again = `To copy the data again: :reclone ${typedWord(name)}`;
  if (finding?.code === 'R28')
    return `${name} cannot follow ${primary}: its data has diverged from the primary's (R28). ${again}`;
  const seen = `${finding === undefined ? '' : `${sentence(finding.title)}. `}Its log (l) says why`;
  return reportedState === 'init' || reportedState === 'wait_standby'
    ? `${name} has not copied the data of ${primary}. ${seen}`
    : `${name} does not follow ${primary}. ${seen}. If its data has diverged (R28), copy it again: :reclone ${typedWord(name)}`;
}

function doesNotFollow(situation: Situation, node: MonitorNode): boolean {
  if (node.stateAgeSeconds < stuckSeconds || isSecondary(node)) return false;
  if (progressOfNode(situation, node.name) !== undefined) return false;
  return postgresOf(situation, node.name)?.receiverStatus !== 'streaming';
}

/** The restart policy of the cluster's other containers. The container's own policy is of no use, because a drop sets it to `no`. */
function usualRestartPolicy(situation: Situation, place: ServerLocation): string {
  const monitor = monitorLocation(situation);
  const policies = [...nodeLocations(situation), ...(monitor === undefined ? [] : [monitor])]
    .filter(each => each.host.name !== place.host.name || each.container !== place.container)
    .map(each => each.inspected?.restartPolicy)
    .filter(policy => policy !== undefined && policy !== 'no');
  return policies[0] ?? 'unless-stopped';
}

function createAgain(situation: Situation, place: ServerLocation): readonly Step[] {
  return [
    {
      ...onFilesOf(situation, place, 'host', ['sh', '-c', createScript]),
      title: 'register the node with the settings in its configuration file',
      holds: now => nodeIn(now, place) !== undefined,
      until: (_before, now) =>
        nodeIn(now, place) === undefined
          ? {state: 'pending', waitingFor: `${place.container} to register with the monitor`}
          : {state: 'done', message: 'it is registered'},
    },
  ];
}

/** Runs a command on the files of a stopped container, in a temporary container. */
export function onFilesOf(
  situation: Situation,
  place: ServerLocation,
  network: 'host' | 'none',
  argv: readonly string[],
): CommandStep {
  const {making, image = ''} = place.inspected ?? {};
  const environment = making?.dataDirectory === undefined ? [] : ['-e', `PGDATA=${making.dataDirectory}`];
  const where = network === 'host' ? (making?.network ?? 'host') : 'none';
  // Steps that use the network run pg_autoctl, which refuses root. The others run as root, because the files may not belong to the image's user.
  const as = network === 'host' ? ownerIn(place)?.user : '0';
  const user = as === undefined ? [] : ['-u', as];
  const options = ['--volumes-from', place.container, ...user, ...environment];
  return docker(situation, place, dockerRun([], image, argv, {network: where, options, keepsEntrypoint: true}));
}

/**
 * The script is one line, so that the user can paste it as shown. pg_autoctl requires the authentication and SSL options again (cli_create_node.c),
 * although they are in its configuration file. The monitor's URI may contain a password, so it is passed only through the environment of this shell.
 */
const createScript = [
  'set -eu; get() { pg_autoctl config get "$1" 2>/dev/null || true; };',
  'auth=$(get postgresql.auth_method); case $(get postgresql.hba_level) in',
  'skip) set -- --skip-pg-hba;; lan) set -- --auth "$auth" --pg-hba-lan;; *) set -- --auth "$auth";; esac;',
  'if [ "$(get ssl.active)" != 1 ]; then set -- "$@" --no-ssl;',
  'elif [ -z "$(get ssl.ca_file)" ]; then set -- "$@" --ssl-self-signed; else',
  'set -- "$@" --ssl-mode "$(get ssl.sslmode)" --ssl-ca-file "$(get ssl.ca_file)" --server-cert "$(get ssl.cert_file)" --server-key "$(get ssl.key_file)"; fi;',
  'PG_AUTOCTL_MONITOR=$(get pg_autoctl.monitor); export PG_AUTOCTL_MONITOR; exec pg_autoctl create postgres "$@"',
].join(' ');
