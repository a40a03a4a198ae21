import {good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {dockerExec, dockerRun} from '../container-command.ts';
import {dockerOutput} from '../docker-problem.ts';

/** A watcher keeps everything in one volume, which is the home of the image's user. */
export const watcherHome = '/var/lib/postgres';
export const watcherBackups = `${watcherHome}/backups`;
export const watcherState = `${watcherHome}/.local/state/pgaf`;
/** Not empty while a receiver has not accepted the test alert of a bootstrap. */
export const untestedFile = `${watcherHome}/untested`;
/** Asks the leading watcher for a backup now. It deletes the file. */
export const backupRequestFile = `${watcherHome}/backup-requested`;
export const storedConfigurationFile = `${watcherHome}/configuration.json`;

const storedScript = `volume=$1 container=$2 read='[ ! -e ${storedConfigurationFile} ] || cat ${storedConfigurationFile}'; shift 2
"$@" exec "$volume" sh -c "$read" 2>/dev/null && exit
image=$("$@" container inspect --format '{{.Image}}' "$volume" "$container" 2>/dev/null | grep -m 1 .) || exit 0
"$@" run --rm --log-driver none --network none --volume "$volume:${watcherHome}:ro" --entrypoint sh "$image" -c "$read"`;

/** Prints the configuration in an existing volume. If its watcher does not run, that needs the image of another `container`. */
export function storedConfigurationArgv(
  docker: readonly string[],
  volume: string,
  container: string,
): readonly string[] {
  return ['sh', '-c', storedScript, 'stored', volume, container, ...docker];
}

/** The words before a program that runs in a temporary container with a watcher's volume. Docker creates a volume that is missing. */
export function withWatcherVolume(
  docker: readonly string[],
  {volume, image}: {volume: string; image: string},
  network = 'none',
): readonly string[] {
  // Docker would copy a backup or a secret on standard output into its log.
  const options = ['--log-driver', 'none', '--volume', `${volume}:${watcherHome}`];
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
    const output = dockerOutput(ran, {host: host.name, docker});
    return output.ok ? good(output.value.split('\n')) : output;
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
