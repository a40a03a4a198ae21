import {randomBytes} from 'node:crypto';
import type {StepTools} from '../actions/action.ts';
import {nodeContainerOf, nodesOf} from '../backup/serving-nodes.ts';
import {ensureImage} from '../bootstrap/apply/ensure-image.ts';
import {builtImages} from '../bootstrap/files/built-image.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {dockerExec, dockerRun} from '../docker/container-command.ts';
import {startIdleContainer} from '../exec/idle-container.ts';
import {startProgram} from '../exec/in-database.ts';
import {connectedArgv, type NodeContainer} from '../exec/node-session.ts';
import {programOf} from '../exec/program.ts';
import {good, type Outcome, type Problem} from '../outcome/outcome.ts';
import type {Collector} from '../watch/collector.ts';
import {connectedTo, type ImportWorkplace} from './workplace.ts';

/** `stop` ends every program but the one that cleans up, and `close` removes the containers too. */
export type OpenedWorkplace = ImportWorkplace & {
  stop(): void;
  close(): Promise<void>;
  /** A container that has ended, as before a full disk, knows why a program in it has failed. */
  causeOf(problem: Problem): Promise<Problem>;
};

type WorkplaceRequest = {
  cluster: ClusterConfiguration;
  collector: Collector;
  primary: NodeContainer;
  /** Only a running source needs a network. */
  network: 'host' | 'none';
  /** The disk space that it needs at first. */
  bytes: number;
};

const directory = '/tmp';

/** Starts the temporary container beside the primary. */
export async function openWorkplace(request: WorkplaceRequest, tools: StepTools): Promise<Outcome<OpenedWorkplace>> {
  const {cluster, collector, primary, network, bytes} = request;
  const {host, docker} = primary;
  const held = await startIdleContainer(primary, {name: 'import', bytes, network}, tools.signal);
  if (!held.ok) return held;
  const {container} = held.value.place.node;
  const label = `pgaf.import=${randomBytes(6).toString('hex')}`;
  const stopping = new AbortController();
  const signal = AbortSignal.any([tools.signal, stopping.signal]);
  // A container outlives its client, and a program that waits for a server does not notice that its output is closed.
  const removal = [
    'sh',
    '-c',
    `ids=$("$@" ps -q --filter label=${label}) && [ -z "$ids" ] || "$@" rm -f $ids`,
    'sh',
    ...docker,
  ];
  return good({
    host: host.name,
    async start(command, purpose) {
      const limits = purpose === undefined ? {signal, afterLoss: removal} : {afterLoss: ['true']};
      const opened = await host.session(command, {deadlineMs: 30_000, ...limits});
      return opened.ok ? good(programOf(opened.value, {container: 'the import', host: host.name}, signal)) : opened;
    },
    temporary: argv => dockerExec(docker, container, ['env', `--chdir=${directory}`, ...argv], {interactive: true}),
    primary: argv => connectedArgv(primary, argv),
    standbys() {
      const work = {cluster, collector};
      const nodes = nodesOf(work);
      const all = nodes.ok ? [nodes.value.from, ...nodes.value.others] : [];
      return all
        .filter(({role}) => role === 'standby')
        .map(node => ({
          name: node.node,
          async client(argv) {
            const place = await nodeContainerOf(work, node);
            return place.ok ? startProgram(place.value, connectedTo('postgres', argv), signal) : place;
          },
        }));
    },
    async newerPrograms(major) {
      const image = builtImages.find(({postgres}) => postgres >= major)?.name ?? `postgres:${major}`;
      const ensured = await ensureImage({configuration: cluster, collector}, primary, image, tools);
      if (!ensured.ok) return ensured;
      const options = [
        ...['--label', label, '--volumes-from', container, '--workdir', directory],
        // The rows would otherwise be written to Docker's log.
        ...['--log-driver', 'none', '--no-healthcheck', '--cap-drop', 'ALL'],
      ];
      return good(argv => dockerRun(docker, image, argv, {interactive: true, network, options}));
    },
    causeOf: async problem => (await held.value.giveUp({ok: false, problem} as const)).problem,
    stop: () => stopping.abort(),
    async close() {
      stopping.abort();
      await held.value.remove();
    },
  });
}
