import {PassThrough, type Readable, Transform, type Writable} from 'node:stream';
import {homeDirectory, userId} from '../../model/machines/paths.ts';
import type {ContainerUser, ProgramContainer, SimulatedProcess} from '../../model/machines/program.ts';
import type {ContainerView} from '../../model/world.ts';
import {nowhere} from '../../shell/output.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {containerOf, DockerFailure, daemonAnswers} from './daemon.ts';

export const execOptions = {
  valued: ['user', 'env', 'detach-keys'],
  short: {i: 'interactive', t: 'tty', d: 'detach', u: 'user', e: 'env'},
  stopAtWord: true,
};

/** `docker exec`: runs a program inside a container. It ends when its session, its container or its machine does. */
export async function dockerExec(
  process: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const {world, host, programs} = place;
  const [name, ...argv] = options.words;
  const container = containerOf(world, host, name ?? '');
  refuseWhenNotRunning(container);
  const terminal = options.has('tty');
  if (terminal && options.has('interactive') && process.terminal === undefined) {
    throw new DockerFailure('the input device is not a TTY');
  }
  const program = programs(argv[0] ?? '');
  const user = userOf(options.value('user') ?? (container.startsAsRoot ? 'root' : undefined));
  if (program === undefined)
    throw cannotStart(`unable to start container process: exec: "${argv[0]}": executable file not found in $PATH`);
  const died = new AbortController();
  const unlisten = world.listen(happening => {
    if (happening.kind === 'host' && happening.host === host && happening.action === 'power-off') died.abort();
    if (happening.kind !== 'docker' || happening.host !== host || happening.container !== container.name) return;
    if (happening.action === 'die' || happening.action === 'destroy') died.abort();
  });
  const inside = {
    argv,
    environment: environmentOf(container, options.values('env'), terminal, user),
    ...(user === undefined ? {} : {user}),
  };
  const where = {world, host, container: container.name};
  if (options.has('detach')) {
    const streams = {stdin: emptyInput().stream, stdout: nowhere(), stderr: nowhere(), signal: died.signal};
    void program({...inside, ...streams}, where).finally(unlisten);
    return 0;
  }
  const signal = AbortSignal.any([process.signal, died.signal]);
  const window = process.terminal;
  const stdout = throughDaemon(where, process.stdout, signal);
  const stderr = terminal ? stdout : throughDaemon(where, process.stderr, signal);
  const stdin = options.has('interactive') ? intoContainer(where, process.stdin, signal) : emptyInput();
  try {
    const status = await program(
      {
        ...inside,
        stdin: stdin.stream,
        stdout,
        stderr,
        ...(terminal && window !== undefined ? {terminal: window} : {}),
        signal,
      },
      where,
    );
    await Promise.all([...new Set([stdout, stderr])].map(stream => ended(stream, signal)));
    return died.signal.aborted ? 137 : status;
  } finally {
    unlisten();
    stdin.leave();
    for (const stream of [stdout, stderr]) {
      // Unpipe first, or the stream's buffered data would go to outputs that are already closed.
      stream.unpipe();
      stream.destroy();
    }
  }
}

/** The error of runc for a program that cannot start. Docker prints it as if it were the program's output. */
function cannotStart(why: string): DockerFailure {
  return new DockerFailure(`OCI runtime exec failed: exec failed: ${why}: unknown`, 126, 'stdout');
}

/** The users in the /etc/passwd of the simulated image. */
const users: readonly ContainerUser[] = [
  {id: 0, name: 'root'},
  {id: userId, name: 'postgres'},
  {id: 65_534, name: 'nobody'},
];

/** Parses the value of --user: a name or a number, with an optional `:GROUP`. Returns undefined for the image's default user. */
function userOf(text: string | undefined): ContainerUser | undefined {
  if (text === undefined || text === '') return undefined;
  const [name = ''] = text.split(':');
  const known = users.find(each => each.name === name || String(each.id) === name);
  if (known === undefined && !/^\d+$/.test(name)) {
    throw new DockerFailure(`unable to find user ${name}: no matching entries in passwd file`, 126, 'stdout');
  }
  return known ?? {id: Number(name), name: undefined};
}

function refuseWhenNotRunning({id, state}: ContainerView): void {
  if (state === 'running') return;
  if (state === 'restarting') {
    throw new DockerFailure(
      `Error response from daemon: Container ${id} is restarting, wait until the container is running`,
    );
  }
  throw new DockerFailure(`Error response from daemon: Container ${id} is not running`);
}

function environmentOf(
  container: ContainerView,
  given: readonly string[],
  terminal: boolean,
  user: ContainerUser | undefined,
): Record<string, string> {
  const pairs = [...container.environment, ...given].map(entry => {
    const [, name = entry, value = ''] = /^([^=]*)=(.*)$/s.exec(entry) ?? [];
    return [name, value] as const;
  });
  return {
    PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/lib/postgresql/15/bin',
    HOSTNAME: container.host,
    HOME: user === undefined || user.id === userId ? homeDirectory : user.id === 0 ? '/root' : '/',
    ...(terminal ? {TERM: 'xterm'} : {}),
    ...Object.fromEntries(pairs),
  };
}

/** Passes a program's output through the Docker daemon, which holds it back while frozen. */
function throughDaemon(where: ProgramContainer, target: Writable, signal: AbortSignal): Transform {
  const stream = containerStream(where, signal);
  stream.pipe(target, {end: false});
  return stream;
}

function intoContainer(where: ProgramContainer, source: Readable, signal: AbortSignal) {
  const stream = containerStream(where, signal);
  source.pipe(stream);
  return {
    stream,
    leave() {
      source.unpipe(stream);
      source.pause();
      stream.destroy();
    },
  };
}

function emptyInput() {
  const stream: Readable = new PassThrough().end();
  return {stream, leave: () => void stream.destroy()};
}

function containerStream({world, host}: ProgramContainer, signal: AbortSignal): Transform {
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      void daemonAnswers(world, host, signal).then(() => done(null, chunk));
    },
  });
}

/** Resolves when a stream has passed on all data that was written to it. */
function ended(stream: Transform, signal: AbortSignal): Promise<void> {
  return new Promise(resolve => {
    if (stream.readableEnded || stream.destroyed || signal.aborted) return resolve();
    const done = () => {
      signal.removeEventListener('abort', done);
      resolve();
    };
    stream.once('end', done);
    stream.once('close', done);
    signal.addEventListener('abort', done);
    stream.end();
  });
}
