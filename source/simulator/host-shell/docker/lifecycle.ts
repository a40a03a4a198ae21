import {WakeUp} from '../../../scheduling/wake-up.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import type {ContainerView, DockerCommands} from '../../model/world.ts';
import {outputOf} from '../../shell/output.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {findContainer} from './daemon.ts';

type Step = {
  act: (
    docker: DockerCommands,
    place: ProgramHost,
    container: ContainerView,
    options: ShellOptions,
  ) => string | undefined;
  /** The command waits until this function returns true for the container. */
  until?: (now: ContainerView | undefined, before: ContainerView) => boolean;
};

const hasEnded = (now: ContainerView | undefined) =>
  now === undefined || now.state === 'exited' || now.state === 'created';

const steps: Readonly<Record<string, Step>> = {
  start: {act: (docker, {host}, {name}) => docker.start(host, name)},
  stop: {
    act: (docker, {host}, {name}) => docker.stop(host, name),
    until: hasEnded,
  },
  restart: {
    act: (docker, {host}, {name}) => docker.restart(host, name),
    until: (now, before) => now === undefined || (now.state === 'running' && now.startedAt !== before.startedAt),
  },
  rm: {
    act(docker, {host}, {name, id, state}, options) {
      if (!options.has('force') && (state === 'running' || state === 'restarting')) {
        return `Error response from daemon: You cannot remove a ${state} container ${id}. Stop the container before attempting removal or force remove`;
      }
      return docker.remove(host, name, options.has('volumes'));
    },
  },
  update: {
    act(docker, {host}, {name}, options) {
      const policy = options.value('restart');
      if (policy === undefined) return undefined;
      if (policy !== 'no' && policy !== 'always' && policy !== 'unless-stopped') {
        return `Error response from daemon: invalid restart policy '${policy}'`;
      }
      return docker.updateRestartPolicy(host, name, policy);
    },
  },
};

/** `docker start`, `stop` and similar commands, by name. Each handles its containers one after the other, with Docker's output. */
export const lifecycle = Object.fromEntries(
  Object.entries(steps).map(([name, step]) => [
    name,
    (process: SimulatedProcess, place: ProgramHost, options: ShellOptions) => each(step, process, place, options),
  ]),
);

async function each(step: Step, process: SimulatedProcess, place: ProgramHost, options: ShellOptions): Promise<number> {
  let status = 0;
  for (const name of options.words) {
    const complaint = await one(step, process, place, options, name);
    if (process.signal.aborted) return 130;
    if (complaint === undefined) {
      await outputOf(process).out(`${name}\n`);
    } else {
      status = 1;
      await outputOf(process).error(`${complaint}\n`);
    }
  }
  return status;
}

async function one(
  step: Step,
  {signal}: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
  name: string,
): Promise<string | undefined> {
  const {world, host} = place;
  const before = findContainer(world, host, name);
  if (before === undefined) return `Error response from daemon: No such container: ${name}`;
  const wake = new WakeUp();
  const unlisten = world.listen(happening => {
    if (happening.kind === 'docker' && happening.host === host) wake.ring();
  });
  try {
    const complaint = step.act(world.docker, place, before, options);
    if (complaint !== undefined) return complaint;
    while (step.until !== undefined && !signal.aborted && !step.until(findContainer(world, host, before.id), before)) {
      await wake.wait(signal);
    }
    return undefined;
  } finally {
    unlisten();
  }
}
