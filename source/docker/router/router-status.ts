import {poolStates, type RouterReading} from '../../cluster/readings/containers/router-reading.ts';
import {failed, type Sample} from '../../cluster/sample.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import {DelayedCall} from '../../scheduling/timer.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {dockerExec} from '../container-command.ts';
import {superviseProcess} from '../supervise-process.ts';

/** Answers each line of its input with the time and the status that router.lua has written, and the queue of the pool. It starts no program, and ends with its input. */
export const routerStatusScript =
  'while read -r _; do status=; queue=; read -r now _ </proc/uptime; [ ! -f /tmp/status ] || read -r status </tmp/status; [ ! -f /tmp/pool-queue ] || read -r queue </tmp/pool-queue; echo "$now|$status#$queue"; done';

/** A router whose status is older than this refuses connections. */
const hangsSeconds = 4;

/** Parses a line of `routerStatusScript`. Returns undefined for any other line, and for a router that has just started. */
export function parseRouterStatus(answer: string): Outcome<RouterReading> | undefined {
  const [line = '', note = ''] = answer.split('#');
  const [, now, at, writes, reads = '', nodes = '', poolState, began = '0', ended] =
    /^([\d.]+)\|([\d.]+)\|([\w.-]*)\|([\w.,-]*)\|([\w.= -]*)(?:\|(\w+)\|([\d.]+)\|([\d.]+)?)?$/.exec(line) ?? [];
  if (writes === undefined) return undefined;
  if (Number(now) - Number(at) > hangsSeconds) return bad('router-hangs', 'HAProxy has stopped choosing nodes');
  const pool = poolStates.find(each => each === poolState);
  return good({
    writes: writes === '' ? undefined : writes,
    reads: reads.split(',').filter(name => name !== ''),
    nodes: [...nodes.matchAll(/([\w.-]+)=([\w-]+)/g)].map(([, name = '', state = '']) => ({name, state})),
    ...(pool && {pool}),
    ...queueOf(note, Number(now)),
    ...(Number(began) > 0 && {held: {began: Number(began), ...(ended !== undefined && {ended: Number(ended)})}}),
  });
}

/** The pool notes its queue every second while it has one. The pool of an older pgaf does not. */
function queueOf(note: string, now: number): Pick<RouterReading, 'queue'> {
  const [, at, clients, seconds, microseconds] = /^([\d.]+)\|(\d+) (\d+) (\d+)\|$/.exec(note) ?? [];
  if (at === undefined || now - Number(at) > 1.5) return {};
  return {queue: {clients: Number(clients), seconds: Number(seconds) + Number(microseconds) / 1e6}};
}

/** Asks a running router once a second to which nodes it sends its clients. */
export function watchRouter(
  {host, docker, container}: {host: HostConnection; docker: readonly string[]; container: string},
  clock: AdapterClock,
  listener: (sample: Sample<RouterReading>) => void,
): {close(): void} {
  const source = `${container}@${host.name}`;
  const asking = new DelayedCall();
  let sample: Sample<RouterReading> | undefined;
  const report = (outcome: Outcome<RouterReading>) => {
    const at = clock.now();
    sample = outcome.ok ? {value: outcome.value, at, source} : failed(sample, outcome.problem, at, source);
    listener(sample);
  };
  const kept = superviseProcess({
    host,
    clock,
    deadlineMs: 10_000,
    settledAfterMs: 5000,
    stdin: true,
    argv: async () => good(dockerExec(docker, container, ['sh', '-c', routerStatusScript], {interactive: true})),
    started(process) {
      let rest = '';
      let withoutStatus = 0;
      process.stdout.on('data', (chunk: Buffer) => {
        const lines = (rest + chunk.toString()).split('\n');
        rest = lines.pop()?.slice(-4096) ?? '';
        const outcome = parseRouterStatus(lines.at(-1) ?? '');
        withoutStatus = outcome === undefined ? withoutStatus + lines.length : 0;
        if (outcome !== undefined) report(outcome);
        else if (withoutStatus > hangsSeconds) report(bad('router-hangs', 'HAProxy has not begun to choose nodes'));
      });
      const ask = () => {
        asking.set(1000, ask);
        process.write('\n');
      };
      ask();
    },
    ended({problem, stderr}) {
      asking.clear();
      report(
        problem === undefined ? bad('command-failed', stderr.trim() || 'the router has ended') : {ok: false, problem},
      );
    },
  });
  return {
    close() {
      asking.clear();
      kept.close();
    },
  };
}
