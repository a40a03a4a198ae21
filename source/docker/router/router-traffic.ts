import type {LoggedError} from '../../cluster/application/logged-error.ts';
import type {RouterTraffic} from '../../cluster/readings/containers/router-reading.ts';
import {latest, type Sample} from '../../cluster/sample.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import {bad, good} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {ContainerOnHost} from '../container-command.ts';
import type {SamplePoller} from '../poll-samples.ts';
import {pollSamples} from '../poll-samples.ts';

/**
 * Prints the time, the connections to the ports in `$1` by port and client, and the end of the router's log. A router has the network of its
 * host. The kernel writes ports and addresses in hexadecimal, 01 means established, and 0A listening. The pool connects to 127.0.0.3, and is no client.
 */
export const routerTrafficScript = `ports=$1; shift
echo "now $(date +%s)"
awk -v ports="$ports" '$4 == "01" && $2 !~ /0300007F:/ { split($2, here, ":"); split($3, there, ":"); if (index(ports, here[2])) count[here[2] " " there[1]]++ }
  $4 == "0A" && $5 !~ /:0+$/ { split($2, here, ":"); if (index(ports, here[2])) print "backlog", here[2], substr($5, 10) }
  END { for (each in count) print "clients", each, count[each] }' /proc/net/tcp* 2>/dev/null
exec "$@" 2>&1`;

/** PgBouncer logs its own errors, and each that it sends to a client. Docker writes the time before it. */
const poolError =
  /^(\S+) (?:.*? WARNING C-\S+ (.*?)\/(.*?)@(\S+) pooler error:|[^[\n]*\[\d+\] (?:ERROR|FATAL)) (.*)$/gm;

const refusedLogin = /^(\S+) warning: refused a login from (?:::ffff:)?([\da-f.:]+),/gm;

/** Parses the output of `routerTrafficScript`. Undefined if it lacks the time. */
export function parseRouterTraffic(output: string): RouterTraffic | undefined {
  const now = Number(/^now (\d+)$/m.exec(output)?.[1]);
  if (!Number.isFinite(now)) return undefined;
  const clients = [...output.matchAll(/^clients ([\dA-F]{4}) ([\dA-F]{8}|[\dA-F]{32}) (\d+)$/gm)].map(
    ([, port = '', address = '', count]) => ({
      port: Number.parseInt(port, 16),
      address: addressOf(address),
      count: Number(count),
    }),
  );
  const entries = [...output.matchAll(poolError)].flatMap(
    ([, time = '', database = '(nodb)', role = '(nouser)', place = '', text = '']) => {
      const agoSeconds = Math.max(0, now - Math.floor(Date.parse(time) / 1000));
      const address = /^\[?([\da-f.:]+?)\]?:\d+$/.exec(place)?.[1];
      return Number.isFinite(agoSeconds) ? {agoSeconds, database, role, address, text: withoutValue(text)} : [];
    },
  );
  const shapes = Map.groupBy(entries, ({text}) => text.slice(0, 100).replaceAll(/\d[\da-f]*/g, ''));
  const backlog = [...output.matchAll(/^backlog ([\dA-F]{4}) ([\dA-F]{8})$/gm)].map(([, port = '', count = '']) => ({
    port: Number.parseInt(port, 16),
    count: Number.parseInt(count, 16),
  }));
  const refusals = [...output.matchAll(refusedLogin)]
    .map(([, time = '', address = '']) => ({
      address,
      agoSeconds: Math.max(0, now - Math.floor(Date.parse(time) / 1000)),
    }))
    .filter(isRecent);
  const refused = [...Map.groupBy(refusals, ({address}) => address)].map(([address, same]) => ({
    address,
    count: same.length,
    agoSeconds: same.at(-1)?.agoSeconds ?? 0,
  }));
  return {
    ...(refused.length > 0 && {refused: refused.toSorted((one, other) => other.count - one.count).slice(0, 5)}),
    ...(backlog.length > 0 && {backlog}),
    clients: clients.toSorted((one, other) => other.count - one.count).slice(0, 30),
    errors: [...shapes]
      .flatMap(([shape, same]) => {
        const recent = same.filter(isRecent);
        return recent.length === 0 ? [] : {...errorOf(shape, recent), beganAgoSeconds: beginningOf(same)};
      })
      .slice(0, 10),
  };
}

function isRecent({agoSeconds}: {agoSeconds: number}): boolean {
  return agoSeconds <= 60;
}

/** The age of the first error since the last pause of a minute. */
function beginningOf(entries: readonly Entry[]): number {
  const first = entries.findLast(
    ({agoSeconds}, index) => (entries[index - 1]?.agoSeconds ?? Number.POSITIVE_INFINITY) - agoSeconds > 60,
  );
  return first?.agoSeconds ?? 0;
}

/** An error that the reading before had too has begun no later than it says, although the log no longer reaches back that far. */
function withBeginnings(
  before: Sample<RouterTraffic> | undefined,
  sample: Sample<RouterTraffic> & {value: RouterTraffic},
): Sample<RouterTraffic> {
  const known = latest(before);
  const errors = sample.value.errors.map(error => {
    const began = known?.value.errors.find(({shape}) => shape === error.shape)?.beganAgoSeconds;
    return known === undefined || began === undefined
      ? error
      : {...error, beganAgoSeconds: began + (sample.at - known.at) / 1000};
  });
  return {...sample, value: {...sample.value, errors}};
}

/** PgBouncer may quote a setting that a client has sent, and its value may be a secret. */
function withoutValue(text: string): string {
  return maskPasswords(text).replace(/=.*/, '=…').slice(0, 300);
}

type Entry = {agoSeconds: number; database: string; role: string; address: string | undefined; text: string};

function errorOf(shape: string, entries: readonly Entry[]): LoggedError {
  const {agoSeconds = 0, database = '(nodb)', role = '(nouser)', address, text = ''} = entries.at(-1) ?? {};
  return {
    severity: 'FATAL',
    text,
    shape,
    // A name of no role may be a misplaced password.
    ...(role !== '(nouser)' && text !== 'no such user' && {role}),
    ...(database !== '(nodb)' && {database}),
    ...(address !== undefined && {address}),
    isOfWrite: false,
    count: entries.length,
    lastMinute: entries.length,
    busySeconds: new Set(entries.map(each => each.agoSeconds)).size,
    firstAgoSeconds: entries[0]?.agoSeconds ?? 0,
    agoSeconds,
  };
}

/** The kernel writes each four bytes of an address in reverse order. */
export function addressOf(hexadecimal: string): string {
  const bytes = Buffer.from(hexadecimal, 'hex').swap32();
  const text = bytes.toString('hex');
  if (bytes.length === 4 || text.startsWith('00000000000000000000ffff')) return bytes.subarray(-4).join('.');
  return new URL(`http://[${text.replaceAll(/(.{4})(?!$)/g, '$1:')}]`).hostname.slice(1, -1);
}

/** Counts the clients of a router, and reads whom it has refused and which errors its pool has sent. */
export function watchRouterTraffic(
  {host, docker}: Omit<ContainerOnHost, 'container'>,
  {container, port, readPort, pool}: NonNullable<HostSnapshot['router']>,
  clock: AdapterClock,
  listener: (sample: Sample<RouterTraffic>) => void,
): SamplePoller<RouterTraffic> {
  const ports = [port, readPort, pool?.port ?? []].flat().map(each => each.toString(16).toUpperCase().padStart(4, '0'));
  const log = [...docker, 'logs', '--timestamps', '--since', '10m', '--tail', '500', container];
  return pollSamples(
    {
      source: `log of ${container}`,
      clock,
      async read(signal) {
        const argv = ['sh', '-c', routerTrafficScript, 'traffic', ports.join(' '), ...log];
        const ran = await host.run(argv, {deadlineMs: 8000, signal});
        if (!ran.ok) return ran;
        const traffic = parseRouterTraffic(ran.value.stdout);
        return traffic === undefined
          ? bad('command-failed', `the clients of ${container} were not counted`)
          : good(traffic);
      },
      restMs: ({refused}) => (pool === undefined && refused === undefined ? 30_000 : 5000),
      refine: withBeginnings,
      backOff: {firstMs: 5000, maxMs: 60_000},
    },
    listener,
  );
}
