import {
  canCopyScript,
  canStartScript,
  deleteDataScript,
  forgetCreationScript,
  moveAsideScript,
} from '../../../docker/data/move-aside.ts';
import {dataDirectory} from '../../model/machines/paths.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import type {ContainerView} from '../../model/world.ts';
import {outputOf} from '../../shell/output.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {containerOf, DockerFailure} from './daemon.ts';

export const runOptions = {
  valued: ['volumes-from', 'network', 'env', 'user', 'name', 'entrypoint', 'volume', 'workdir', 'restart'],
  short: {d: 'detach', i: 'interactive', t: 'tty', e: 'env', u: 'user', v: 'volume', w: 'workdir'},
  stopAtWord: true,
};

/**
 * Simulates `docker run --rm --volumes-from CONTAINER IMAGE …` on the files of a stopped container. The supported commands are `find PGDATA -mindepth 1
 * -delete`, the script that moves PGDATA aside, and a script that ends with `pg_autoctl create postgres`.
 */
export async function dockerRun(process: SimulatedProcess, place: ProgramHost, options: ShellOptions): Promise<number> {
  const [image = '', ...argv] = options.words;
  if (argv[2] === 'software') {
    const {softwareFacts} = await import('../../container-programs/bootstrap-scripts.ts');
    await outputOf(process).out(softwareFacts);
    return 0;
  }
  const from = options.value('volumes-from');
  if (from === undefined || !options.has('rm'))
    throw new DockerFailure('docker: The simulated cluster runs no container of its own', 125);
  const container = containerOf(place.world, place.host, from);
  if (container.image !== image) {
    const missing = `Error response from daemon: No such image: ${image}`;
    throw new DockerFailure(`Unable to find image '${image}' locally\ndocker: ${missing}`, 125);
  }
  const [program = '', first = '', ...rest] = argv;
  if ([canCopyScript, canStartScript, forgetCreationScript].includes(rest[0] ?? '')) return 0;
  if (rest[0] === moveAsideScript || rest[0] === deleteDataScript) return emptyData(place, container, rest[2] ?? '');
  if (program === 'sh' && first === '-c' && /\bpg_autoctl create postgres\b/.test(rest.join(' ')))
    return createAgain(process, place, container);
  throw new DockerFailure(`docker: The simulated cluster does not run ${program} in a container of its own`, 127);
}

function emptyData({world, host}: ProgramHost, container: ContainerView, directory: string): number {
  const data = container.environment.find(each => each.startsWith('PGDATA='))?.slice('PGDATA='.length) ?? dataDirectory;
  if (directory !== data) throw new DockerFailure(`find: ‘${directory}’: No such file or directory`);
  const complaint = world.docker.emptyData(host, container.name);
  if (complaint !== undefined) throw new DockerFailure(complaint);
  return 0;
}

async function createAgain(
  {signal, ...process}: SimulatedProcess,
  {world, host}: ProgramHost,
  container: ContainerView,
): Promise<number> {
  const ended = Promise.withResolvers<number>();
  const lastOldLine = world.lines(host, container.name).at(-1);
  const complaint = world.docker.createAgain(host, container.name, ended.resolve);
  if (complaint !== undefined) throw new DockerFailure(complaint);
  const interrupted = () => ended.resolve(130);
  signal.addEventListener('abort', interrupted, {once: true});
  const status = await ended.promise;
  signal.removeEventListener('abort', interrupted);
  const lines = world.lines(host, container.name);
  const output = lines.slice(lastOldLine === undefined ? 0 : lines.indexOf(lastOldLine) + 1);
  await outputOf({signal, ...process}).error(output.map(line => `${line.text}\n`).join(''));
  return status;
}
