import {duration} from '../../../text/duration.ts';
import {hostTime} from '../../model/machines/host-clock.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import type {ContainerView} from '../../model/world.ts';
import {outputOf} from '../../shell/output.ts';
import {formatEach} from '../go-template.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {DockerFailure} from './daemon.ts';

/** Simulates `docker ps`, which prints ids or the output of a template. */
export async function dockerPs(
  process: SimulatedProcess,
  {world, host}: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const rows = world
    .containers(host)
    .filter(({state}) => options.has('all') || ['running', 'restarting'].includes(state))
    .filter(each => options.values('filter').every(filter => matches(each, filter)))
    .sort((left, right) => (right.startedAt ?? 0) - (left.startedAt ?? 0))
    .map(each => templateData(each, hostTime(world, host), options.has('no-trunc')));
  const usual = options.has('quiet') ? '{{.ID}}' : '{{.ID}}   {{.Image}}   {{.Status}}   {{.Names}}';
  await outputOf(process).out(formatEach(options.value('format') ?? usual, rows));
  return 0;
}

function templateData(container: ContainerView, now: number, isWhole: boolean): object {
  const {id, image, labels, volume, name, state} = container;
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return {
    ID: isWhole ? id : id.slice(0, 12),
    Image: image,
    Labels: pairs.join(','),
    Label: labels,
    Mounts: volume,
    Names: name,
    Ports: '',
    State: state,
    Status: statusOf(container, now),
  };
}

function statusOf({state, exitCode = 0, startedAt, finishedAt}: ContainerView, now: number): string {
  const [up, down] = [startedAt, finishedAt].map((at = now) => duration((now - at) / 1000));
  switch (state) {
    case 'running':
      return `Up ${up}`;
    case 'restarting':
      return `Restarting (${exitCode}) ${down} ago`;
    case 'exited':
      return `Exited (${exitCode}) ${down} ago`;
    default:
      return state.charAt(0).toUpperCase() + state.slice(1);
  }
}

function matches({state, volume, labels}: ContainerView, filter: string): boolean {
  const [key, name = '', value] = filter.split('=');
  switch (key) {
    case 'status':
      return state === name;
    case 'volume':
      return volume === name;
    case 'label':
      return labels[name] !== undefined && (value === undefined || labels[name] === value);
    default:
      throw new DockerFailure(`Error response from daemon: Invalid filter '${key}'`);
  }
}
