import {good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {dockerExec, dockerRun} from '../container-command.ts';
import {dockerProblem} from '../docker-problem.ts';

/** A watcher keeps everything in one volume, which is the home of the image's user. */
export const watcherHome = '/var/lib/postgres';
export const watcherBackups = `${watcherHome}/backups`;
export const watcherState = `${watcherHome}/.local/state/pgaf`;

/** The words before a program that runs in a temporary container with a watcher's volume. Docker creates a volume that is missing. */
export function withWatcherVolume(
  docker: readonly string[],
  {volume, image}: {volume: string; image: string},
  network = 'none',
): readonly string[] {
  const options = ['--volume', `${volume}:${watcherHome}`];
  return dockerRun(docker, image, ['env'], {interactive: true, network, options});
}

type Watcher = {host: Pick<HostConnection, 'name' | 'run'>; docker: readonly string[]; name: string};

/**
 * The words before a program that sees a watcher's volume; undefined if the host has none. The volume outlives its container, so this takes the first
 * of `images` that the host has if the watcher does not run.
 */
export async function reachWatcherVolume(
  {host, docker, name}: Watcher,
  images: readonly string[],
  signal: AbortSignal,
): Promise<Outcome<readonly string[] | undefined>> {
  const ask = async (...words: readonly string[]): Promise<Outcome<readonly string[]>> => {
    const ran = await host.run([...docker, ...words], {deadlineMs: 10_000, signal});
    if (!ran.ok) return ran;
    return ran.value.exitCode === 0
      ? good(ran.value.stdout.split('\n'))
      : {ok: false, problem: dockerProblem({...ran.value, host: host.name, docker})};
  };
  const running = await ask('ps', '--filter', 'status=running', '--format', '{{.Names}}');
  if (!running.ok) return running;
  if (running.value.includes(name)) return good(dockerExec(docker, name, [], {interactive: true}));
  const volumes = await ask('volume', 'ls', '--format', '{{.Name}}');
  if (!volumes.ok) return volumes;
  if (!volumes.value.includes(name)) return good(undefined);
  for (const image of images)
    if ((await ask('image', 'inspect', '--format', '{{.ID}}', image)).ok)
      return good(withWatcherVolume(docker, {volume: name, image}));
  return {
    ok: false,
    problem: {kind: 'configuration', message: `${host.name} has no image with which pgaf can read the volume ${name}`},
  };
}
