import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {DesiredContainer} from '../files/desired-cluster.ts';

/** A reason why a container may fail to come up. `isFinal` means that further waiting does not help. */
export type ContainerStartProblem = {container: string; host: string; words: string; isFinal: boolean};

export type StartProblemLookup = (
  container: Pick<DesiredContainer, 'host' | 'container'>,
) => Promise<ContainerStartProblem | undefined>;

const deadlineMs = 10_000;
/** This many restarts are a restart loop. One or two are normal: pg_autoctl exits when a new monitor restarts. */
const restartsOfLoop = 3;
/** Matches the lines that pg_autoctl's supervisor logs after any of its processes has failed. */
const ofSupervisor =
  /^(pg_autoctl service |Something went wrong in sub-process|Unknown subprocess|Failed to start pg_autoctl)/;

/** Returns a function that asks Docker why a container does not come up. Restarts are counted from the first call. */
export function containerDiagnoser(adapters: {
  host(name: string): HostConnection | undefined;
  docker(host: string): readonly string[];
}): StartProblemLookup {
  const first = new Map<string, {restarts: number; since: string}>();
  return async ({host, container}) => {
    const docker = async (...words: readonly string[]) => {
      const answer = await adapters.host(host)?.run([...adapters.docker(host), ...words, container], {deadlineMs});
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
    // Read the log since the first start that pgaf saw. Right after a restart, only the lines of earlier runs show why the container exited.
    const {restarts, since} = first.getOrInsert(container, {restarts: Number(count), since: startedAt});
    const log = (await docker('logs', '--tail', '300', '--since', since)) ?? '';
    const line = fatalLogLine(log);
    const state =
      Number(count) - restarts >= restartsOfLoop
        ? 'restarts again and again'
        : status === 'exited'
          ? 'has exited'
          : undefined;
    if (line === undefined && state === undefined) return undefined;
    const words = [state, line && `has logged: ${line}`].filter(Boolean).join(', and ');
    return {host, container, words: `${container} ${words}`, isFinal: state !== undefined || cannotReachMonitor(log)};
  };
}

/** The log line that says why pg_autoctl exited, or why the start script cannot reach the monitor. Only the first FATAL is the cause. */
export function fatalLogLine(log: string): string | undefined {
  const all = (pattern: RegExp) => [...log.matchAll(pattern)].flatMap(([, text]) => text ?? []);
  const logged = (level: string) =>
    all(new RegExp(String.raw`^\S+ +\d+ +${level} +(?:\S+\.c:\d+ +)?(.+)$`, 'gm')).filter(
      text => !ofSupervisor.test(text),
    );
  const waits = !/ gate: the monitor: there/.test(log);
  const line =
    logged('FATAL')[0] ??
    logged('ERROR').at(-1) ??
    (waits ? all(/^\S+ gate: (the passwords are missing.*|the monitor: (?!not there).+)$/gm).at(-1) : undefined);
  return line === undefined ? undefined : maskPasswords(line).trim();
}

/** Whether the container's start script has timed out waiting for the monitor, although the monitor answers pgaf. */
function cannotReachMonitor(log: string): boolean {
  return / gate: the monitor: not there after/.test(log) && !/ gate: the monitor: there/.test(log);
}
