import type {ClosedPort, VmPort} from '../../cluster/readings/machine/closed-port.ts';
import {programText} from '../../programs/program-text.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';

/** `barred`: a firewall or a router has answered in place of the host. `unknown`: the test itself has failed. */
export type PortAnswer = 'open' | 'silent' | 'barred' | 'refused' | 'unknown';

/** A VM that tries ports. */
export type PortTester = {connection: Pick<HostConnection, 'name' | 'run'>; address: string};

/** Tries all ports at once, and ends within about 2 s. */
export const tryPortsScript = programText('readings/try-ports.sh').trim();

const deadlineMs = 10_000;
/** A network also loses packets by chance, so a port that has failed gets this many more attempts. */
const attempts = 3;

/** What it means that bash has ended with this status and this error when it opened a connection. */
export function portAnswerOf(exitCode: number | null, error: string): PortAnswer {
  if (exitCode === 0) return 'open';
  if (exitCode === 124) return 'silent';
  if (error.includes('connect: Connection refused')) return 'refused';
  return /connect: (?:No route|Network is unreachable|Permission denied|Operation not permitted)/.test(error)
    ? 'barred'
    : 'unknown';
}

/** The ports that a firewall closes between the VMs. It takes one command on each VM, and a second one if a port has failed. */
export async function closedPorts(
  ports: readonly VmPort[],
  vms: readonly PortTester[],
  signal?: AbortSignal,
): Promise<readonly ClosedPort[]> {
  const first = await tryFromAll(ports, vms, 1, signal);
  const failed = ports.filter(({host, port}) => first.some(each => each.host === host && each.port === port));
  return failed.length === 0 ? [] : tryFromAll(failed, vms, attempts, signal);
}

async function tryFromAll(
  ports: readonly VmPort[],
  vms: readonly PortTester[],
  times: number,
  signal: AbortSignal | undefined,
): Promise<readonly ClosedPort[]> {
  const targets = ports.flatMap(({address, port}) => Array.from({length: times}, () => `${address} ${port}`));
  const results = await Promise.all(
    vms.map(async ({connection, address}) => {
      const argv = ['sh', '-c', tryPortsScript, 'ports', ...targets];
      const ran = await connection.run(argv, {deadlineMs, ...(signal && {signal})});
      return {from: connection.name, fromAddress: address, answers: answersIn(ran.ok ? ran.value.stdout : '', targets)};
    }),
  );
  return ports.flatMap((port, index) => {
    const ofPort = (answers: readonly PortAnswer[] = []) => answers.slice(index * times, (index + 1) * times);
    const own = ofPort(results.find(({from}) => from === port.host)?.answers);
    return results.flatMap(({answers, ...source}) =>
      source.from !== port.host && isClosed(ofPort(answers), own) ? {...port, ...source} : [],
    );
  });
}

function answersIn(output: string, targets: readonly string[]): readonly PortAnswer[] {
  return targets.map((_, number) => {
    const [, status, error = ''] = new RegExp(`^pgaf_port ${number} (\\d+) ?(.*)$`, 'm').exec(output) ?? [];
    return status === undefined ? 'unknown' : portAnswerOf(Number(status), error);
  });
}

/**
 * The answers on the port's own VM show that this VM runs and has the address. A firewall that rejects gives the same answer as a port without a
 * server, so a refusal counts only while a server listens.
 */
function isClosed(answers: readonly PortAnswer[], own: readonly PortAnswer[]): boolean {
  if (own.length === 0 || !own.every(each => each === 'open' || each === 'refused')) return false;
  const listens = own.every(each => each === 'open');
  return answers.every(each => each === 'silent' || each === 'barred' || (each === 'refused' && listens));
}
