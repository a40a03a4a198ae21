import {WakeUp} from '../../../scheduling/wake-up.ts';
import {clockSkewOf} from '../../model/machines/host-clock.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {containerOf, daemonAnswers, dockerTime, findContainer, parseTime} from './daemon.ts';

type Line = {at: number; text: string};

/** The number of log lines that `docker logs` writes at once. */
const batch = 200;

/**
 * `docker logs`: prints a container's lines from the requested start, and with --follow also new lines until the container ends. The command waits for a
 * slow reader, which misses only the lines that the simulator no longer keeps.
 */
export async function dockerLogs(
  process: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const {world, host} = place;
  const {signal} = process;
  const [name = ''] = options.words;
  const container = containerOf(world, host, name);
  const skew = clockSkewOf(world, host);
  const bound = (option: string) => parseTime(options.value(option) ?? '', world.now() + skew);
  const since = bound('since') ?? Number.NEGATIVE_INFINITY;
  const until = bound('until') ?? Number.POSITIVE_INFINITY;

  const wake = new WakeUp();
  let ended = container.state !== 'running';
  const unlisten = world.listen(happening => {
    if (happening.kind === 'host') wake.ring();
    if (happening.kind !== 'line' && happening.kind !== 'docker') return;
    if (happening.host !== host || happening.container !== container.name) return;
    if (happening.kind === 'docker' && (happening.action === 'die' || happening.action === 'destroy')) ended = true;
    wake.ring();
  });
  try {
    let last: Line | undefined;
    let first = true;
    for (;;) {
      await daemonAnswers(world, host, signal);
      if (signal.aborted) return 130;
      const isLast = ended;
      const known = world.lines(host, container.name);
      const begin = first ? beginning(known, options.value('tail'), since - skew) : after(known, last);
      first = false;
      const lines = known.slice(begin, begin + batch);
      last = lines.at(-1) ?? last;
      const stamp = (at: number) => (options.has('timestamps') ? `${dockerTime(at + skew)} ` : '');
      const wanted = lines.filter(({at}) => at + skew <= until);
      await outputOf(process).error(wanted.map(({at, text}) => `${stamp(at)}${text}\n`).join(''));
      if (begin + batch < known.length) continue;
      if (!options.has('follow') || isLast || findContainer(world, host, container.id) === undefined) return 0;
      await wake.wait(signal);
    }
  } finally {
    unlisten();
  }
}

function beginning(lines: readonly Line[], tail: string | undefined, since: number): number {
  const count = tail === undefined || tail === 'all' ? Number.POSITIVE_INFINITY : Math.max(0, Number(tail) || 0);
  const from = lines.findIndex(line => line.at >= since);
  return Math.max(from < 0 ? lines.length : from, lines.length - count);
}

/** The index after the last printed line; 0 when that line is no longer kept. */
function after(lines: readonly Line[], last: Line | undefined): number {
  return last === undefined ? 0 : lines.lastIndexOf(last) + 1;
}
