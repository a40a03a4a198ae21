import type {Action, CommandStep, Situation, Step} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {parallelSteps} from '../../actions/run/parallel-steps.ts';
import type {ClusterNote} from '../../cluster/readings/notes/cluster-note.ts';
import {current} from '../../cluster/sample.ts';
import type {PostgresReading} from '../../cluster/servers/postgres-reading.ts';
import {dockerByHost} from '../../config/configuration.ts';
import {dockerOn, dockerRun} from '../../docker/container-command.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {noteStatements} from '../../postgres/note-statements.ts';
import {psqlIn} from '../../postgres/psql-command.ts';
import {programText} from '../../programs/program-text.ts';
import type {BootstrapContext} from '../apply/inspect-hosts.ts';
import {bootstrapAction} from '../changes/bootstrap-action.ts';
import {bootstrapKind, stepwisePlan} from '../changes/plan-action.ts';
import {home} from '../files/compose-file.ts';
import {isCreatedByBootstrap} from '../files/compose-project.ts';
import type {DesiredContainer, DesiredNode} from '../files/desired-cluster.ts';
import {problemOn} from '../survey/host/facts.ts';
import {surveyHost} from '../survey/host/host.ts';

export const recoveryKind = {...bootstrapKind, id: 'recover', usage: 'recover', title: 'Recovery', help: ''};

/** A part of a recovery. */
export function recoveryPart(
  title: string,
  steps: readonly Step[],
  message: () => string,
  kind = recoveryKind,
): Action {
  return bootstrapAction(
    kind,
    {
      available: mayChange,
      plan: situation => stepwisePlan(situation, situation.snapshot.cluster.name, steps),
      done: message,
    },
    title,
  );
}

export function dockerOf({configuration}: BootstrapContext, host: string): readonly string[] {
  return dockerOn(dockerByHost(configuration), host);
}

export function hostStep(host: string, title: string, argv: readonly string[]): CommandStep {
  return {kind: 'command', host, title, argv, isRepeatable: true, deadlineSeconds: 300};
}

/** Stands in a plan for a part whose commands are known only when its turn comes. */
export function laterStep(host: string, title: string): Step {
  return {kind: 'wait', host, title};
}

export function readingOf(
  {hosts}: Pick<Situation['snapshot'], 'hosts'>,
  {host}: DesiredNode,
): PostgresReading | undefined {
  return current(hosts.find(({name}) => name === host)?.postgres);
}

/** Stores the note that follows this one on each node, and waits until pgaf reads it there. */
export function noteSteps(
  work: BootstrapContext,
  nodes: readonly DesiredNode[],
  title: string,
  note: ClusterNote,
): readonly Step[] {
  return parallelSteps(
    nodes.map(node => ({
      ...hostStep(node.host, title, psqlIn(dockerOf(work, node.host), node, 'postgres', noteStatements(note))),
      until: (_before, {snapshot}) =>
        (readingOf(snapshot, node)?.note?.serial ?? 0) > note.serial
          ? {state: 'done', message: 'it is noted'}
          : {state: 'pending', waitingFor: `${node.container} to answer`},
    })),
  );
}

/** The folder in a volume that keeps the data from before a recovery. */
export function keptFolder(at: number): string {
  return `before-recovery-${new Date(at).toISOString().slice(0, 19).replaceAll(':', '')}Z`;
}

export function keptDataLine({host, container}: DesiredNode, at: number): string {
  return `When you no longer need the old data, type on ${host}: docker exec ${container} rm -r ${home}/${keptFolder(at)}`;
}

/** Looks at a host, and returns the steps that remove a former monitor there, and a former node. They keep all data. */
export async function clearingSteps(
  work: BootstrapContext,
  host: string,
  node: DesiredNode | undefined,
  at: number,
): Promise<Outcome<{steps: readonly Step[]; keepsData: boolean}>> {
  const {adapters} = work;
  const [connection, docker] = [adapters.host(host), [...dockerOf(work, host)]];
  if (connection === undefined) return bad('not-connected', `${host} is not connected`);
  const cluster = {...work.cluster, monitor: {...work.cluster.monitor, host}};
  const found = await surveyHost(cluster, {name: host, docker}, connection, adapters.now);
  const problem = problemOn(found);
  if (problem !== undefined) return {ok: false, problem};
  const servers = [node ?? [], cluster.monitor].flat();
  const present = servers.map(({container}) => container).filter(name => found.containers.has(name));
  const foreign = present.find(name => !isCreatedByBootstrap(cluster, found.containers.get(name)));
  if (foreign !== undefined) return bad('configuration', `pgaf did not create the container ${foreign} on ${host}`);
  const hasData = ({container}: DesiredContainer) =>
    present.includes(container) || found.volumes.get(container)?.hasData === true;
  const keep = (server: DesiredContainer): CommandStep => {
    const {container, storage} = server;
    const folders = server === node ? (cluster.settings.mounts ?? []) : [];
    const mounts = [
      `${'volume' in storage ? storage.volume : storage.path}:/volume`,
      ...folders.map(each => `${each}:${each}`),
    ];
    const argv = [
      'sh',
      '-c',
      programText('recovery/keep-old-data.sh'),
      'keep',
      keptFolder(at),
      server === node ? 'copy' : '',
    ];
    const image = found.containers.get(container)?.image ?? cluster.image;
    const options = mounts.flatMap(each => ['--volume', each]);
    return hostStep(host, `${host}: keep the old data of ${container}`, dockerRun(docker, image, argv, {options}));
  };
  const steps = [
    ...present.map(name =>
      hostStep(host, `${host}: remove the old container ${name}`, [...docker, 'rm', '--force', name]),
    ),
    ...servers.filter(hasData).map(keep),
  ];
  return good({steps, keepsData: node !== undefined && hasData(node)});
}
