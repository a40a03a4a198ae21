import {once} from 'node:events';
import {type PortAnswer, portAnswerOf} from '../../../docker/machine/closed-ports.ts';
import type {HostConnection} from '../../../ssh/host-connection.ts';
import type {DesiredContainer} from '../../files/desired-cluster.ts';

export type ProbingHost = Pick<HostConnection, 'name' | 'run' | 'stream'>;
type Target = Pick<DesiredContainer, 'host' | 'address' | 'port'>;

const deadlineMs = 15_000;

/** Opens and closes a connection to the address `$0` and the port `$1`. */
const connectScript = 'exec 3<>"/dev/tcp/$0/$1"';

/** Listens on a port until it reads a line, and accepts nobody. Every Debian and Ubuntu has this much of Perl. */
const listenProgram = [
  'alarm 20; $| = 1',
  'my @how = (LocalPort => shift, Listen => 64, ReuseAddr => 1)',
  'my $socket = IO::Socket::IP->new(@how, LocalHost => "::", V6Only => 0) || IO::Socket::IP->new(@how, LocalHost => "0.0.0.0") || exit 1',
  'print "listening\\n"; <STDIN>',
].join('; ');

/**
 * The hosts whose packets do not reach a port. A firewall that rejects gives the same answer as a port without a server. So a refusal counts only while
 * the port's own host can connect to it. With `mayListen`, that host listens on the port for a moment.
 */
export async function blockedHosts(
  target: Target,
  hosts: readonly ProbingHost[],
  mayListen: boolean,
): Promise<ReadonlyMap<string, 'dropped' | 'rejected'>> {
  const own = hosts.find(({name}) => name === target.host);
  const others = hosts.filter(host => host !== own);
  const answers = await Promise.all(others.map(host => connect(host, target)));
  const those = (answer: PortAnswer) => others.filter((_, index) => answers[index] === answer);
  const dropped = those('silent').map(({name}) => [name, 'dropped'] as const);
  if (own === undefined) return new Map(dropped);
  const close = mayListen && those('refused').length > 0 ? await listen(own, target.port) : undefined;
  const refused = await stillRefused(those('refused'), own, target);
  await close?.();
  return new Map<string, 'dropped' | 'rejected'>([
    ...dropped,
    ...[...those('barred'), ...refused].map(({name}) => [name, 'rejected'] as const),
  ]);
}

/** The port is tried on its own host before and after, because a server may start or stop at any moment. */
async function stillRefused(
  hosts: readonly ProbingHost[],
  own: ProbingHost,
  target: Target,
): Promise<readonly ProbingHost[]> {
  if (hosts.length === 0 || (await connect(own, target)) !== 'open') return [];
  const answers = await Promise.all(hosts.map(host => connect(host, target)));
  const refused = hosts.filter((_, index) => answers[index] === 'refused');
  return refused.length > 0 && (await connect(own, target)) === 'open' ? refused : [];
}

async function connect(host: ProbingHost, {address, port}: Target): Promise<PortAnswer> {
  const argv = ['timeout', '3', 'env', 'LC_ALL=C', 'bash', '-c', connectScript, address, String(port)];
  const answer = await host.run(argv, {deadlineMs});
  return answer.ok ? portAnswerOf(answer.value.exitCode, answer.value.stderr) : 'unknown';
}

/** Returns a function that frees the port again. A host without Perl listens on nothing. */
async function listen(host: ProbingHost, port: number): Promise<(() => Promise<unknown>) | undefined> {
  const argv = ['perl', '-MIO::Socket::IP', '-e', listenProgram, String(port)];
  const started = await host.stream(argv, {deadlineMs, stdin: true});
  if (!started.ok) return undefined;
  const {stdout, stderr, ended} = started.value;
  stderr.resume();
  // This only waits until the program listens or has failed. The connection that follows is the test.
  await Promise.race([once(stdout, 'data').catch(() => undefined), ended]);
  return () => {
    started.value.write('\n');
    return ended;
  };
}
