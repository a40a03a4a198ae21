import {Duplex, type Readable} from 'node:stream';
import {tunnelSourcePorts} from '../../cluster/sessions/tunnel-ports.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {serverPlaceScript} from '../../docker/data/data-directory.ts';
import {dockerProblem} from '../../docker/docker-problem.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {withinMs} from '../../scheduling/timer.ts';
import {keepErrorTail} from '../../ssh/error-tail.ts';
import type {HostConnection, SshSession} from '../../ssh/host-connection.ts';

/** The container of a PostgreSQL server to connect to. `port` is used only if the server's pid file names none. */
export type ServerContainer = {
  host: HostConnection;
  docker: readonly string[];
  container: string;
  port: number;
  pgdata?: string | undefined;
  /** The stream carries a client of `pgaf connect --tunnel`. */
  isTunnel?: boolean;
};

/** The line that `containerStreamScript` prints before the first byte from the server. */
export const streamMark = 'pgaf_open';

const {first, last} = tunnelSourcePorts;

/** Connects from one of the tunnel's ports, which bash cannot do. Then it runs its arguments, and adds the number of the socket if it has one. */
const bindProgram = [
  '$^F = 9',
  `for (1 .. 5) { $socket ||= eval { require IO::Socket::IP; IO::Socket::IP->new(PeerHost => $ARGV[-2], PeerPort => $ARGV[-1], LocalPort => ${first} + int rand ${last - first + 1}) } }`,
  'exec @ARGV, $socket ? fileno $socket : ()',
].join('; ');

/**
 * Connects standard input and output to the server in this container, until one side ends. With `tunnel` in $2, it connects from a port of the tunnel.
 * Debian's images have bash, Alpine's have nc. The script waits for its child processes, because pg_autoctl logs an error for each process that it inherits.
 */
export const containerStreamScript = `
${serverPlaceScript}
if command -v bash >/dev/null; then
  if [ "$2" = tunnel ] && command -v perl >/dev/null; then set -- env PERL_BADLANG=0 perl -e '${bindProgram}'; else set --; fi
  exec "$@" bash -c '
    if [ -n "$2" ]; then exec 3<&"$2" 4<&0; else exec 3<>"/dev/tcp/$0/$1" 4<&0; fi || exit 1
    echo ${streamMark}
    cat <&3 &
    cat <&4 >&3 &
    wait -n
    kill $(jobs -p) 2>/dev/null
    wait' "$address" "$port"
fi
nc -z "$address" "$port" || exit 1
echo ${streamMark}
exec nc "$address" "$port"`.trim();

/**
 * A byte stream to the server of a container, through `docker exec`: for a server whose port is not published, or a host that forbids tunnels.
 */
export async function streamIntoContainer(server: ServerContainer, deadlineMs: number): Promise<Outcome<Duplex>> {
  const {host, docker, container, port, pgdata} = server;
  const operands = [String(port), ...(server.isTunnel ? ['tunnel'] : [])];
  const argv = dockerExec(docker, container, ['sh', '-c', containerStreamScript, 'pgaf', ...operands], {
    interactive: true,
    owner: {pgdata},
  });
  // Closing the input ends the script in the container. A hanging `docker exec` is ended on the host, so that retries do not pile up.
  const started = await host.session(argv, {deadlineMs, afterLoss: undefined});
  if (!started.ok) return started;
  const session = started.value;
  const words = keepErrorTail(session.stderr);
  const isOpen = await withinMs(readMark(session.stdout), deadlineMs);
  if (isOpen === true) return good(new ProcessStream(session));
  session.close();
  if (isOpen === undefined) return bad('timeout', `${container} on ${host.name} does not answer`);
  const {exitCode, problem} = await session.ended;
  if (problem !== undefined) return {ok: false, problem};
  const failure = dockerProblem({exitCode, stderr: words(), host: host.name, docker, container});
  return failure.kind === 'command-failed'
    ? bad('monitor-refused', `PostgreSQL does not listen in ${container} on ${host.name}`, {detail: words()})
    : {ok: false, problem: failure};
}

/** Consumes the first line of the stream. Resolves with whether that line is `streamMark`. */
function readMark(stdout: Readable): Promise<boolean> {
  const {promise, resolve} = Promise.withResolvers<boolean>();
  let head = Buffer.alloc(0);
  const readChunk = (chunk: Buffer) => {
    head = Buffer.concat([head, chunk]);
    const end = head.indexOf('\n');
    if (end < 0 && head.length <= streamMark.length) return;
    stdout.off('data', readChunk).pause();
    if (end >= 0 && end + 1 < head.length) stdout.unshift(head.subarray(end + 1));
    resolve(head.subarray(0, Math.max(0, end)).toString('latin1') === streamMark);
  };
  stdout.on('data', readChunk);
  stdout.once('end', () => resolve(false));
  return promise;
}

/** The input and output of a remote process as one stream that behaves like a socket. */
class ProcessStream extends Duplex {
  readonly #session: SshSession;

  constructor(session: SshSession) {
    super({allowHalfOpen: false});
    this.#session = session;
    session.stdout.on('data', (chunk: Buffer) => {
      if (!this.push(chunk)) session.stdout.pause();
    });
    session.stdout.on('end', () => this.push(null));
    void session.ended.then(({problem}) => {
      if (problem !== undefined) this.destroy(new Error(problem.message));
    });
  }

  override _read(): void {
    this.#session.stdout.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#session.stdin.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#session.stdin.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#session.close();
    done(error);
  }
}
