import {hostTime} from '../../model/machines/host-clock.ts';
import {homeDirectory} from '../../model/machines/paths.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import type {ContainerView} from '../../model/world.ts';
import {outputOf} from '../../shell/output.ts';
import {parseTemplate} from '../go-template.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {dockerTime, findContainer} from './daemon.ts';
import {imageId} from './image.ts';

/** Simulates `docker inspect` for containers, with or without a template. */
export function dockerInspect(process: SimulatedProcess, place: ProgramHost, options: ShellOptions): Promise<number> {
  return inspect(process, place, options, 'Error: No such object: ');
}

/** Simulates `docker container inspect`. It differs from `docker inspect` only in its error message. */
export function inspectContainers(
  process: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  return inspect(process, place, options, 'Error response from daemon: No such container: ');
}

async function inspect(
  process: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
  complaint: string,
): Promise<number> {
  const {world, host} = place;
  const format = options.value('format');
  const template = format === undefined ? undefined : parseTemplate(format);
  const found: object[] = [];
  const missing: string[] = [];
  for (const name of options.words) {
    const container = findContainer(world, host, name);
    if (container === undefined) missing.push(name);
    else found.push(inspection(container, place));
  }
  const text =
    template === undefined
      ? `${JSON.stringify(found, undefined, 4)}\n`
      : // Docker prints a newline even when the template has no output.
        found.map(each => `${template(each)}\n`).join('') || '\n';
  await outputOf(process).out(text);
  const errors = missing.map(name => `${complaint}${name}\n`).join('');
  await outputOf(process).error(errors);
  return missing.length > 0 ? 1 : 0;
}

/** The JSON of `docker inspect` for a container. Values that Go templates see as nil are null. */
function inspection(container: ContainerView, {world, host}: ProgramHost) {
  const {id, name, image, state, command, environment, restartPolicy, labels, volume, startsAsRoot} = container;
  const [path = '', ...args] = command;
  const created = dockerTime(hostTime(world, host) - 9 * 86_400_000);
  return {
    Id: id,
    Created: container.startedAt === undefined ? created : dockerTime(container.startedAt - 2000),
    Path: path,
    Args: args,
    State: {
      Status: state,
      Running: state === 'running' || state === 'restarting',
      OOMKilled: container.outOfMemory,
      ExitCode: container.exitCode ?? 0,
      StartedAt: dockerTime(container.startedAt),
      FinishedAt: dockerTime(container.finishedAt),
      Health: container.health === undefined ? null : {Status: container.health, FailingStreak: 0, Log: []},
    },
    Image: imageId(image),
    Name: `/${name}`,
    RestartCount: container.restarts,
    HostConfig: {
      NetworkMode: 'host',
      RestartPolicy: {Name: restartPolicy, MaximumRetryCount: 0},
      PortBindings: {},
    },
    Mounts: [
      {
        Type: 'volume',
        Name: volume,
        Source: `/var/lib/docker/volumes/${volume}/_data`,
        Destination: homeDirectory,
      },
    ],
    Config: {
      User: startsAsRoot ? '' : 'postgres',
      Env: environment,
      Cmd: command,
      Image: image,
      Labels: labels,
    },
    NetworkSettings: {Networks: {host: {NetworkID: '', IPAddress: '', Gateway: ''}}, Ports: {}, IPAddress: ''},
  };
}
