import {latest} from '../../sample.ts';
import type {MonitorNode} from '../../servers/monitor-reading.ts';
import type {HostSnapshot, NodeIdentity} from '../../snapshot.ts';

/** One node of the cluster, with its row on the monitor, its configured host, or both. */
export type NodeMatch = {
  /** The container has reported which node it is. Otherwise the match is a guess from names and addresses, and pgaf must not change the node. */
  identified: boolean;
} & (
  | {row: MonitorNode; host: HostSnapshot | undefined; container: string | undefined}
  | {row: undefined; host: HostSnapshot; container: string}
);

/**
 * Matches the monitor's rows with the configured containers. The identity that a container reports decides. Without one, pgaf guesses by address and
 * port, then machine name and port, then names, then the address alone. The result has the configured nodes first, in their order, and then the nodes
 * that only the monitor knows, by id.
 */
export function matchNodes(rows: readonly MonitorNode[], hosts: readonly HostSnapshot[]): readonly NodeMatch[] {
  const configured = hosts.filter(host => host.node !== undefined);
  const identified = matchIdentities(rows, configured);
  const rowOf = propose(rows, configured, identified);
  const taken = new Set(rowOf.values());
  const matched = configured.map((host): NodeMatch => {
    const row = rowOf.get(host);
    const isKnown = identified.has(host) || isStoppedRemainder(host, row);
    const place = {host, container: host.node?.container ?? host.name, identified: isKnown};
    return row === undefined ? {...place, row} : {...place, row};
  });
  const unconfigured = rows.filter(row => !taken.has(row)).sort((a, b) => a.id - b.id);
  if (unconfigured.length === 0) return matched;
  const known = hostsByKey(hosts, byAddress.ofHost);
  return [
    ...matched,
    ...unconfigured.map(
      (row): NodeMatch => ({
        row,
        host: known.get(byAddress.ofRow(row))?.[0],
        container: undefined,
        identified: false,
      }),
    ),
  ];
}

/** The items that a typed word names. If none has exactly this name, it may differ as in `sameNodeName`. */
export function namedBy<T>(
  word: string,
  all: readonly T[],
  namesOf: (each: T) => readonly (string | null)[],
): readonly T[] {
  const exact = all.filter(each => namesOf(each).includes(word));
  return exact.length > 0
    ? exact
    : all.filter(each => namesOf(each).some(name => name !== null && sameNodeName(name, word)));
}

/** Compares two node names in any letter case, and treats `-` and `_` as equal. Compose files and pg_auto_failover use them differently. */
export function sameNodeName(one: string, other: string): boolean {
  return plain(one) === plain(other);
}

/** Whether a container with this identity holds the data of this row. The monitor has no system identifier before a node has data. */
export function isNode(identity: NodeIdentity, row: MonitorNode): boolean {
  return (
    identity.nodeId === row.id &&
    (row.systemIdentifier === undefined ||
      identity.systemIdentifier === undefined ||
      row.systemIdentifier === identity.systemIdentifier)
  );
}

/** A running pg_autoctl reports once a second. */
const silentSeconds = 10;

/**
 * Whether a container has no keeper state and runs no PostgreSQL. Such a container cannot be another working node, so a guessed match is safe. Its
 * data has to belong to the same cluster as the guessed row. Without any data, that node has to be silent.
 */
function isStoppedRemainder(host: HostSnapshot, row: MonitorNode | undefined): boolean {
  const identity = latest(host.identity)?.value;
  if (identity === undefined || identity.nodeId !== undefined || identity.role !== 'stopped') return false;
  const {systemIdentifier: system} = identity;
  if (system === undefined) return row?.systemIdentifier !== undefined && row.reportAgeSeconds > silentSeconds;
  return row?.systemIdentifier === undefined || row.systemIdentifier === system;
}

/**
 * Maps each host with an identified container to its row on the monitor, or to undefined if the monitor has no such row. If two containers claim the
 * same row, one is a copy. The container at the registered address is then the node, and the other one stays unidentified.
 */
function matchIdentities(
  rows: readonly MonitorNode[],
  hosts: readonly HostSnapshot[],
): ReadonlyMap<HostSnapshot, MonitorNode | undefined> {
  const found = new Map<HostSnapshot, MonitorNode | undefined>();
  const claims = new Map<MonitorNode, HostSnapshot[]>();
  const byId = Map.groupBy(rows, row => row.id);
  for (const host of hosts) {
    const identity = latest(host.identity)?.value;
    if (identity?.nodeId === undefined) continue;
    const row = byId.get(identity.nodeId)?.find(each => isNode(identity, each));
    if (row === undefined) found.set(host, undefined);
    else claims.getOrInsert(row, []).push(host);
  }
  for (const [row, claimants] of claims) {
    const atHome = claimants.filter(host => byAddress.ofHost(host).includes(row.host));
    const [only, ...others] = claimants.length === 1 ? claimants : atHome;
    if (only !== undefined && others.length === 0) found.set(only, row);
  }
  return found;
}

/** Maps hosts to the monitor's rows: first the identified hosts, then the others by guessing from addresses and names. */
function propose(
  rows: readonly MonitorNode[],
  hosts: readonly HostSnapshot[],
  identified: ReadonlyMap<HostSnapshot, MonitorNode | undefined>,
): ReadonlyMap<HostSnapshot, MonitorNode> {
  const rowOf = new Map<HostSnapshot, MonitorNode>();
  for (const [host, row] of identified) if (row !== undefined) rowOf.set(host, row);
  const open = hosts.filter(host => !identified.has(host));
  if (open.length === 0) return rowOf;
  const taken = new Set(rowOf.values());
  for (const fit of [byEndpoint, byMachineAndPort, byName, byAddress]) {
    const known = hostsByKey(open, fit.ofHost);
    for (const row of rows) {
      if (taken.has(row)) continue;
      const fitting = known.get(fit.ofRow(row)) ?? [];
      const host = fit.isVague === true && fitting.length > 1 ? undefined : fitting.find(each => !rowOf.has(each));
      if (host === undefined) continue;
      rowOf.set(host, row);
      taken.add(row);
    }
  }
  return rowOf;
}

/** A rule for matching: a row fits a host when the row's key is among the host's keys. A vague rule applies only if exactly one host fits. */
type Fit = {
  ofRow: (row: MonitorNode) => string;
  ofHost: (host: HostSnapshot) => readonly string[];
  isVague?: boolean;
};

const byAddress: Fit = {ofRow: row => row.host, ofHost: host => [host.address, host.name]};
const byEndpoint: Fit = {
  ofRow: row => `${row.host} ${row.port}`,
  ofHost: host => byAddress.ofHost(host).map(address => `${address} ${host.node?.port ?? ''}`),
};
/** Matches a row and a host by port and by host name without the domain. A node may register as `db1.example.com` while ssh uses `db1`. */
const byMachineAndPort: Fit = {
  ofRow: row => `${machineName(row.host)} ${row.port}`,
  ofHost: host => byAddress.ofHost(host).map(address => `${machineName(address)} ${host.node?.port ?? ''}`),
  isVague: true,
};
const byName: Fit = {
  ofRow: row => plain(row.name),
  ofHost: host => [plain(host.node?.container ?? host.name), plain(host.name)],
};

/** Indexes the hosts by each of their keys, and keeps the order of the hosts. */
function hostsByKey(
  hosts: readonly HostSnapshot[],
  keysOf: Fit['ofHost'],
): ReadonlyMap<string, readonly HostSnapshot[]> {
  const known = new Map<string, HostSnapshot[]>();
  for (const host of hosts) {
    for (const key of new Set(keysOf(host))) {
      const others = known.get(key);
      if (others === undefined) known.set(key, [host]);
      else others.push(host);
    }
  }
  return known;
}

function machineName(address: string): string {
  const isNumeric = /^[\d.]+$|:/.test(address);
  return (isNumeric ? address : address.replace(/\..*/, '')).toLowerCase();
}

function plain(name: string): string {
  return name.toLowerCase().replaceAll('-', '_');
}
