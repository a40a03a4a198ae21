import {isCreatedByPgaf} from '../../cluster/readings/containers/start-script-revision.ts';
import {type ClusterNote, parseClusterNote} from '../../cluster/readings/notes/cluster-note.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import type {Container} from '../../cluster/snapshot.ts';
import {dockerByHost} from '../../config/configuration.ts';
import {dockerOn, dockerRun} from '../../docker/container-command.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {programText} from '../../programs/program-text.ts';
import type {BootstrapContext} from '../apply/inspect-hosts.ts';
import {home} from '../files/compose-file.ts';
import type {DesiredContainer, DesiredNode} from '../files/desired-cluster.ts';
import {startScriptValues} from '../files/start-script.ts';

/** A node that is left after the loss of VMs. */
export type SurvivingNode = SurvivorFacts & {node: DesiredNode; image: string};

export type SurvivorFacts = {
  systemIdentifier: string;
  /** The current state in the files of its pg_autoctl. */
  role: string;
  synchronousCommit: string;
  /** The name and version of its pg_autoctl, if that lacks the command that promotes a node without a monitor. */
  unfitProgram: string | undefined;
  note: ClusterNote | undefined;
  /** The addresses at which this node knows the lost servers, by container. */
  addresses: ReadonlyMap<string, string>;
  /** The containers among those whose PostgreSQL answers to this node. */
  answering: readonly string[];
  /** Absent if the start script keeps none, or if the monitor has changed something after it. */
  record: MembersRecord | undefined;
};

/** What the monitor has last said about the group. `at` is in seconds since 1970, by the clock of the node's VM. */
export type MembersRecord = {
  at: number;
  syncStandbys: number;
  members: readonly {name: string; reportedState: string; assignedState: string}[];
};

/** A script of the recovery, which runs on the files of a node even while its container is stopped. */
export function onNodeFiles(
  docker: readonly string[],
  {node, image}: Pick<SurvivingNode, 'node' | 'image'>,
  script: string,
  ...words: readonly string[]
): readonly string[] {
  const options = ['--volumes-from', node.container, '--env', `PGDATA=${home}/pgaf`];
  const argv = ['sh', '-c', script, 'recovery', ...words];
  return dockerRun(docker, image, argv, {network: 'host', options});
}

/** The health check writes its record every 10 s. */
const recordSeconds = 30;

export function parseSurvivor(output: string): SurvivorFacts | undefined {
  const all = (name: string) =>
    output.split('\n').flatMap(line => (line.startsWith(`${name} `) ? line.slice(name.length + 1) : []));
  const one = (name: string) => all(name)[0] ?? '';
  if (one('system') === '' || one('role') === '') return undefined;
  const rows = all('member').map(line => line.split('|'));
  const members = rows.map(([name = '', , , reportedState = '', assignedState = '']) => ({
    name,
    reportedState,
    assignedState,
  }));
  const at = Number(one('recorded-at'));
  const isFresh = rows.length > 0 && Number(one('contact-at')) - at <= recordSeconds;
  return {
    systemIdentifier: one('system'),
    role: one('role'),
    synchronousCommit: one('synchronous-commit'),
    unfitProgram: all('cannot-assign')[0],
    note: parseClusterNote(one('note')),
    addresses: new Map(
      all('address')
        .map(line => line.split(' '))
        .map(([name = '', address = '']) => [name, address]),
    ),
    answering: all('answers'),
    record: isFresh ? {at, syncStandbys: Number(rows[0]?.[5]), members} : undefined,
  };
}

function containerOf({adapters}: BootstrapContext, {host, container}: DesiredNode): Outcome<Container> {
  const {link, containers} = adapters.snapshot().hosts.find(({name}) => name === host) ?? {};
  const problem = problemOf(link) ?? problemOf(containers);
  if (problem !== undefined) return {ok: false, problem};
  const found = current(containers)?.find(({name}) => name === container);
  if (found === undefined) return bad('container-missing', `Docker has not listed ${container}`);
  return isCreatedByPgaf(found) ? good(found) : bad('configuration', `pgaf did not create ${container}`);
}

/** Reads a survivor, asks from there whether the `lost` servers answer, and changes nothing. */
export async function surveySurvivor(
  work: BootstrapContext,
  node: DesiredNode,
  lost: readonly DesiredContainer[],
  signal: AbortSignal,
): Promise<Outcome<SurvivingNode>> {
  const {cluster, configuration, adapters} = work;
  const found = containerOf(work, node);
  if (!found.ok) return found;
  const docker = dockerOn(dockerByHost(configuration), node.host);
  const run = async (argv: readonly string[]) =>
    adapters.host(node.host)?.run(argv, {deadlineMs: 60_000, signal}) ??
    bad('not-connected', `${node.host} is not connected`);
  const servers = lost.flatMap(({container, address, port}) => [
    container === cluster.monitor.container ? 'monitor' : 'node',
    container,
    address,
    `${port}`,
  ]);
  const place = {node, image: found.value.image};
  const script = programText('recovery/survey.sh', startScriptValues);
  const ran = await run(onNodeFiles(docker, place, script, ...servers));
  if (!ran.ok) return ran;
  const facts = parseSurvivor(ran.value.stdout);
  if (facts === undefined)
    return bad('command-failed', ran.value.stderr.trim() || `${node.container} has no complete copy of the data`);
  if (facts.record === undefined) return good({...place, ...facts});
  // pg_autoctl logs each change that the monitor announces, so its log covers the seconds after the record.
  const {at} = facts.record;
  const log = await run([
    ...docker,
    'logs',
    '--since',
    `${at - 1}`,
    '--until',
    `${at + 2 * recordSeconds}`,
    node.container,
  ]);
  const isUnchanged =
    log.ok &&
    log.value.exitCode === 0 &&
    !/New state for .* (?!primary$|secondary$|catchingup$)\w+$/m.test(log.value.stdout + log.value.stderr);
  return good({...place, ...facts, record: isUnchanged ? facts.record : undefined});
}
