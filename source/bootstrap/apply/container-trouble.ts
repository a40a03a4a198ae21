import {maskLine} from '../../cluster/mask-passwords.ts';
import type {DesiredContainer} from '../files/desired-cluster.ts';
import type {ApplyEdges} from './edges.ts';

/** Why a container that is waited for may not come up. `isFinal`: waiting does not help. */
export type Trouble = {container: string; host: string; words: string; isFinal: boolean};

const deadlineMs = 10_000;
/** pg_autoctl ends once or twice when the monitor restarts, which a new one does. */
const restartsOfLoop = 3;

/** Gives a function that asks Docker about a container, and remembers what it has said before. */
export function containerTroubles(
  edges: Pick<ApplyEdges, 'host' | 'docker'>,
): (container: DesiredContainer) => Promise<Trouble | undefined> {
  const known = new Map<string, {restarts: number; line: string | undefined}>();
  return async ({host, container}) => {
    const docker = async (...words: readonly string[]) => {
      const answer = await edges.host(host)?.run([...edges.docker(host), ...words, container], {deadlineMs});
      return answer?.ok === true && answer.value.exitCode === 0
        ? `${answer.value.stdout}\n${answer.value.stderr}`
        : undefined;
    };
    const facts = await docker(
      'container',
      'inspect',
      '--format',
      '{{.RestartCount}} {{.State.Status}} {{.State.StartedAt}}',
    );
    const [count, status, startedAt] = facts?.trim().split(' ') ?? [];
    if (startedAt === undefined) return undefined;
    const log = (await docker('logs', '--tail', '100', '--since', startedAt)) ?? '';
    const before = known.get(container);
    const restarts = before?.restarts ?? Number(count);
    // Right after a restart the log is empty, and the last life says why it ended.
    const line = complaintIn(log) ?? (Number(count) > restarts ? before?.line : undefined);
    known.set(container, {restarts, line});
    const state =
      Number(count) - restarts >= restartsOfLoop
        ? 'restarts again and again'
        : status === 'exited'
          ? 'has exited'
          : undefined;
    if (line === undefined && state === undefined) return undefined;
    const words = [state, line && `has logged: ${line}`].filter(Boolean).join(', and ');
    return {host, container, words: `${container} ${words}`, isFinal: state !== undefined || isShutOut(log)};
  };
}

/** The newest line that says why pg_autoctl has given up, or why the start script cannot reach the monitor. */
export function complaintIn(log: string): string | undefined {
  const newest = (pattern: RegExp) => [...log.matchAll(pattern)].at(-1)?.[1];
  const waits = !/ gate: the monitor: there/.test(log);
  const line =
    newest(/^\S+ +\d+ +FATAL +(?:\S+\.c:\d+ +)?(.+)$/gm) ??
    newest(/^\S+ +\d+ +ERROR +(?:\S+\.c:\d+ +)?(.+)$/gm) ??
    (waits ? newest(/^\S+ gate: (the passwords are missing.*|the monitor: (?!not there).+)$/gm) : undefined);
  return line === undefined ? undefined : maskLine(line).trim();
}

/** The start script has lost its patience with a monitor that answers pgaf. */
function isShutOut(log: string): boolean {
  return / gate: the monitor: not there after/.test(log) && !/ gate: the monitor: there/.test(log);
}
