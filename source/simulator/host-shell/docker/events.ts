import {WakeUp} from '../../../scheduling/wake-up.ts';
import type {DockerEvent} from '../../engine/simulation-event.ts';
import {clockSkewOf} from '../../model/machines/host-clock.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';
import {parseTemplate} from '../go-template.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {daemonAnswers, parseTime} from './daemon.ts';

/** The daemon buffers this many events for a slow reader, and drops further ones. */
const mostWaiting = 1024;

/** `docker events`: prints container events since --since, then follows new ones. With --until, which is always in the past here, it does not follow. */
export async function dockerEvents(
  process: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const {world, host} = place;
  const {signal} = process;
  const wanted = eventFilter(options.values('filter'));
  const template = parseTemplate(options.value('format') ?? '{{json .}}');
  const print = (event: DockerEvent) => {
    const at = event.at + clockSkewOf(world, host);
    return `${template(eventData(event, at))}\n`;
  };
  const now = world.now() + clockSkewOf(world, host);
  const until = parseTime(options.value('until') ?? '', now);
  const since = parseTime(options.value('since') ?? '', now) ?? Number.POSITIVE_INFINITY;
  const past = world.dockerEvents(host).filter(event => {
    const at = event.at + clockSkewOf(world, host);
    return at >= since && at <= (until ?? Number.POSITIVE_INFINITY) && wanted(event);
  });
  if (until !== undefined) {
    await outputOf(process).out(past.map(print).join(''));
    return 0;
  }
  const waiting: DockerEvent[] = [];
  const wake = new WakeUp();
  const unlisten = world.listen(happening => {
    if (happening.kind !== 'docker' || happening.host !== host || !wanted(happening)) return;
    if (waiting.length < mostWaiting) waiting.push(happening);
    wake.ring();
  });
  try {
    await outputOf(process).out(past.map(print).join(''));
    for (;;) {
      await wake.wait(signal);
      await daemonAnswers(world, host, signal);
      if (signal.aborted) return 130;
      await outputOf(process).out(waiting.splice(0).map(print).join(''));
    }
  } finally {
    unlisten();
  }
}

/** Builds the test for `--filter`. An event must match every key, and at least one value of each key. */
function eventFilter(filters: readonly string[]): (event: DockerEvent) => boolean {
  const byKey = Map.groupBy(filters, filter => filter.slice(0, filter.indexOf('=')));
  return event =>
    [...byKey].every(([key, given]) => {
      const values = given.map(filter => filter.slice(key.length + 1));
      if (key === 'type') return values.includes('container');
      if (key === 'event') return values.includes(event.action);
      if (key === 'container')
        return values.some(value => event.container === value || event.containerId.startsWith(value));
      return false;
    });
}

function attributes({exitCode, image, container}: DockerEvent): Record<string, string> {
  return {...(exitCode === undefined ? {} : {exitCode: String(exitCode)}), image, name: container};
}

function eventData(event: DockerEvent, at: number) {
  const time = Math.floor(at / 1000);
  const timeNano = at * 1_000_000;
  return {
    status: event.action,
    id: event.containerId,
    from: event.image,
    Type: 'container',
    Action: event.action,
    Actor: {ID: event.containerId, Attributes: attributes(event)},
    scope: 'local',
    time,
    timeNano,
  };
}
