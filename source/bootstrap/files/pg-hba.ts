import {routerRole} from '../../cluster/readings/containers/router-reading.ts';
import {localSource} from '../../cluster/setup/open-rules.ts';
import type {ApplicationDatabase} from '../../config/configuration.ts';
import {literal} from '../../text/quoting.ts';
import {type DesiredCluster, type DesiredContainer, loginsOf} from './desired-cluster.ts';
import {receiveFunction} from './write-file.ts';

const begin = '# begin: written by pgaf bootstrap';
const end = '# end: written by pgaf bootstrap';
/** Matches a begin or end marker of pgaf in pg_hba.conf, even if a person or an editor has changed the marker. */
const isMark = /^\s*#+\s*(begin|end)\b.*written by pgaf bootstrap/i;

/**
 * The lines that a bootstrap puts at the top of a container's pg_hba.conf. The lines for pg_auto_failover come first, because the first
 * match counts. A line such as `host all all 10.0.0.0/8 scram-sha-256` would otherwise lock out the monitor's health checks.
 */
export function hbaLines(cluster: DesiredCluster, {container}: DesiredContainer): readonly string[] {
  const {hba, authentication, ssl} = cluster.settings;
  const type = ssl === 'none' ? 'host' : 'hostssl';
  // pg_autoctl opens the monitor only to its own subnet.
  if (container === cluster.monitor.container)
    return sources(cluster, [...cluster.nodes, ...(cluster.access?.strangers ?? []).map(address => ({address}))]).map(
      from => `${type} pg_auto_failover autoctl_node ${from} ${authentication}`,
    );
  const databases = [...describedAccess(cluster), ...(cluster.access?.kept ?? [])];
  const application = [
    ...databases.flatMap(({name, user, from}) => from.map(each => `${type} "${name}" "${user}" ${each} scram-sha-256`)),
    ...routerLines(cluster, databases, type),
  ];
  return [
    // The monitor's health check has no password, and has to get in with and without TLS. pg_autoctl's own line would open every database to it.
    ...sources(cluster, [
      cluster.monitor,
      ...(cluster.access?.monitorNumbers ?? []).map(address => ({address})),
    ]).flatMap(from => [
      `host postgres pgautofailover_monitor ${from} trust`,
      `host all pgautofailover_monitor ${from} reject`,
    ]),
    // A node has a line for itself too: pg_rewind copies its file to another node, and pg_autoctl does not add the missing line there.
    ...sources(cluster, [...cluster.nodes, ...lostMachines(cluster)]).map(
      from => `${type} all,replication pgautofailover_replicator ${from} ${authentication}`,
    ),
    ...application,
    ...hba.map(line => line.trim()),
  ];
}

function lostMachines({access}: DesiredCluster): readonly {address: string}[] {
  return (access?.lost ?? []).map(address => ({address}));
}

const routerMark = ' # router';

export function isRouterLine(line: string): boolean {
  return line.endsWith(routerMark);
}

/** The pg_hba.conf lines for the routers' checks, and for the routers' clients, which arrive with the address of a router. */
function routerLines(
  cluster: DesiredCluster,
  databases: readonly ApplicationDatabase[],
  type: string,
): readonly string[] {
  const {settings, monitor, nodes, access} = cluster;
  if (settings.router === undefined) return access?.routerLines ?? [];
  const routers = sources(cluster, [...nodes.filter(({host}) => host !== monitor.host), {address: localSource}]);
  const lines = [
    // A VM that once ran the monitor still has pg_autoctl's line that trusts health checks from its address. Reject that login.
    ...routers.map(from => `host all pgautofailover_monitor ${from} reject`),
    // A pool looks up the roles through its router.
    ...sources(cluster, [
      monitor,
      ...nodes,
      ...lostMachines(cluster),
      ...(settings.router.pool ? [{address: localSource}] : []),
    ]).map(from => `${type} postgres ${routerRole} ${from} scram-sha-256`),
    ...databases.flatMap(({name, user}) => routers.map(from => `${type} "${name}" "${user}" ${from} scram-sha-256`)),
  ];
  return [...new Set(lines)].map(line => line + routerMark);
}

/** The configured databases and their client networks. `samenet` covers only a node's own network, so those of the other VMs are added. Where it covers too much, it is replaced. */
export function describedAccess({settings, access}: DesiredCluster): readonly ApplicationDatabase[] {
  const {sameNetwork, networks = []} = access ?? {};
  return loginsOf(settings).map(database => {
    if (!database.from.includes('samenet')) return database;
    const from =
      sameNetwork === undefined
        ? [...database.from, ...networks]
        : [...database.from.filter(each => each !== 'samenet'), ...sameNetwork];
    return {...database, from: [...new Set(from)]};
  });
}

/** Parses a pg_hba.conf line that a bootstrap wrote for an application. Returns undefined for any other line. */
export function accessIn(line: string): {name: string; user: string; from: string} | undefined {
  const [, name, user, from] = /^host(?:ssl)? "(\w+)" "(\w+)" (\S+) scram-sha-256$/.exec(line) ?? [];
  return name === undefined || user === undefined || from === undefined ? undefined : {name, user, from};
}

/** The lines of initdb that let every account of a VM in without a password, whatever the role. sed reads the same pattern with more backslashes. */
const trustedLoopback = String.raw`^(host +(all|replication) +all +(127\.0\.0\.1/32|::1/128) +)trust *$`;

/** The lines of a pg_hba.conf that trust loopback. */
export function trustedLoopbackIn(hba: string): readonly string[] {
  const pattern = new RegExp(trustedLoopback);
  return hba.split('\n').flatMap(line => (pattern.test(line) ? [line.replaceAll(/ +/g, ' ')] : []));
}

/** The sed commands that make the loopback lines of pg_hba.conf require a password. */
export function loopbackChange({settings}: DesiredCluster): string {
  return `s,${trustedLoopback.replaceAll(/[()|+]/g, '\\$&')},\\1${settings.authentication},`;
}

const keptMark = ' # kept from the backup';

export function isKeptReject(line: string): boolean {
  return line.endsWith(keptMark);
}

/**
 * Reads a backup's pg_hba.conf, and prints the `reject` rules that precede every rule that admits a client from the network. A later one may be meant
 * only for those whom no rule has admitted. A rule of an unusual form is left out, because PostgreSQL would not start with an invalid one.
 */
export const keptRejectsCommand = String.raw`awk '{ sub(/#.*/, ""); $1 = $1 }
$1 !~ /^host/ || $3 ~ /^"?(pgautofailover_|${routerRole})/ || $4 ~ /^(127\.0\.0\.1|::1)/ { next }
$NF != "reject" { printf "%s", kept; exit }
/^host(ssl)? [^ @]+ [^ @]+ (all|[0-9a-fA-F.:]+\/[0-9]+) reject$/ { kept = kept $0 "${keptMark}\n" }'`;

/** The lines that pgaf generates in a pg_hba.conf. Empty if the markers are damaged (see `markMistake`). */
export function linesIn(hba: string): readonly string[] {
  return betweenMarks(hba).filter(line => !isKeptReject(line));
}

function betweenMarks(hba: string): readonly string[] {
  if (markMistake(hba) !== undefined) return [];
  const lines = hba.split('\n');
  return lines.slice(lines.indexOf(begin) + 1, Math.max(0, lines.indexOf(end))).map(line => line.trim());
}

/** Says of a line number whether pgaf generates that line of a pg_hba.conf. */
export function isInBlock(hba: string): (line: number) => boolean {
  const first = hba.split('\n').indexOf(begin) + 2;
  const isGenerated = betweenMarks(hba).map(line => !isKeptReject(line));
  return line => isGenerated[line - first] === true;
}

/**
 * Describes damage to pgaf's markers in pg_hba.conf, and its fix; undefined if there is none. pgaf can tell its own lines from others only by exactly
 * one unchanged begin marker, followed by one unchanged end marker.
 */
export function markMistake(hba: string): {evidence: string; remedy: string} | undefined {
  const marks = hba.split('\n').flatMap((text, index) => (isMark.test(text) ? [{text, line: index + 1}] : []));
  const changed = marks.find(({text}) => text !== begin && text !== end);
  if (changed !== undefined) {
    const right = /begin/i.test(changed.text) ? begin : end;
    return {
      evidence: `line ${changed.line} is a mark of pgaf that was edited: ${JSON.stringify(changed.text)}`,
      remedy: `make line ${changed.line} exactly \`${right}\`, without blanks or a carriage return at its end`,
    };
  }
  const [first, second, third] = marks;
  if (first === undefined) return undefined;
  if (first.text === end)
    return {
      evidence: `line ${first.line} ends the lines of pgaf, and no line before it begins them`,
      remedy: `write \`${begin}\` above the first line that pgaf wrote, or delete line ${first.line}`,
    };
  if (second?.text !== end)
    return {
      evidence: `line ${first.line} begins the lines of pgaf, and no line ends them`,
      remedy: `write \`${end}\` below the last line that pgaf wrote, or delete line ${first.line}`,
    };
  return third === undefined
    ? undefined
    : {
        evidence: `the lines of pgaf begin on line ${first.line}, and there is another mark on line ${third.line}`,
        remedy: `keep the lines ${first.line} to ${second.line}, and delete the other marks and what pgaf wrote between them`,
      };
}

/** The block that pgaf writes into pg_hba.conf: the lines between a begin marker and an end marker. */
export function hbaBlock(lines: readonly string[]): string {
  return lines.length === 0 ? '' : `${[begin, ...lines, end].join('\n')}\n`;
}

/** A sed command that turns pg_auto_failover's `host` lines into `hostssl`. Health checks keep their line, to work with and without TLS. */
export const onlyEncrypted =
  '/pgautofailover_monitor/!s/^host \\(.*# Auto-generated by pg_auto_failover\\)/hostssl \\1/';

/** A sed command that deletes the lines that pg_autoctl and pgaf have appended for health checks. They would keep trusting a former monitor's address. */
const withoutOldHealthChecks =
  '/pgautofailover_monitor.* trust # \\(Auto-generated by pg_auto_failover\\|by pgaf bootstrap\\)/d';

/** An SQL condition for the database postgres. pg_autoctl creates the role with its name as its password, and never sets it again. */
export const isHealthCheckOpen = `(not pg_is_in_recovery() and exists (select from pg_authid where rolname = 'pgautofailover_monitor'
  and (rolpassword is not null or has_table_privilege('public', 'pg_db_role_setting', 'select'))))`;

/** Every database shows the settings of all others, which can hold secrets. The revocation applies only to the database postgres. */
const closeHealthCheck = `do $$ begin if ${isHealthCheckOpen} then
  alter role pgautofailover_monitor password null; revoke select on pg_db_role_setting from public;
end if; end $$;`;

/** The statements that follow a new pg_hba.conf of a node. A reload alone leaves the sessions of a removed address open. */
function accessStatements({access}: DesiredCluster): string {
  const ended = (access?.removed ?? []).flatMap(({name, user, clients}) =>
    clients.map(address => `(${[name, user, address].map(literal).join(', ')})`),
  );
  const end = `select pg_terminate_backend(pid) from pg_stat_activity where (datname::text, usename::text, host(client_addr)) in (${ended.join(', ')});`;
  return ended.length === 0 ? closeHealthCheck : `${closeHealthCheck}\n${end}`;
}

/**
 * The command for a container that replaces pgaf's lines at the head of pg_hba.conf with its standard input, and reloads PostgreSQL. `change` is a
 * sed command for the other lines. The file stays unchanged if its markers are damaged, if the input arrives incomplete, or if PostgreSQL finds a
 * mistake.
 */
export function writeHba(
  cluster: DesiredCluster,
  container: DesiredContainer,
  change = '',
): {argv: readonly string[]; input: string} {
  const input = hbaBlock(hbaLines(cluster, container));
  // The script waits for this role, because it is the last thing that pg_autoctl creates before it admits connections.
  const isMonitor = container.container === cluster.monitor.container;
  const [database, role] = isMonitor ? ['pg_auto_failover', 'autoctl_node'] : ['postgres', 'pgautofailover_replicator'];
  const words = [
    String(container.port),
    database,
    `select '${role}'::regrole`,
    String(Buffer.byteLength(input)),
    ...(isMonitor ? [change] : [`${withoutOldHealthChecks};${change}`, accessStatements(cluster)]),
  ];
  return {argv: ['sh', '-c', writeHbaScript, 'hba', ...words], input};
}

/**
 * A script that writes pg_hba.conf. Arguments: the port, a database, a statement that must first succeed in that database, the size of the input,
 * the sed commands, and the statements to run afterwards.
 */
export const writeHbaScript = [
  receiveFunction,
  'set -e',
  'port=$1 database=$2 hba=$(readlink -f "$PGDATA/pg_hba.conf")',
  'psql() { command psql -X -A -t -q -p "$port" -d "$database" -c "$1"; }',
  'left=120; until psql "$3" >/dev/null 2>&1 || [ "$left" = 0 ]; do left=$((left - 1)); sleep 1; done',
  '[ "$left" -gt 0 ] || { echo "PostgreSQL does not answer" >&2; exit 1; }',
  `marks=$(LC_ALL=C grep -niE '^[[:space:]]*#+[[:space:]]*(begin|end)[^[:alnum:]_].*written by pgaf bootstrap' "$hba" || :)`,
  `case "$(echo "$marks" | sed 's/^[0-9]*://')" in`,
  `  ''|'${begin}`,
  `${end}') ;;`,
  '  *) echo "pg_hba.conf was not changed: it is not certain which of its lines are those of pgaf. Its marks are: $marks" | tr "\n" " " >&2; exit 1;;',
  'esac',
  'rm -f "$hba.block"',
  'receive "$hba.block" "$4" 077',
  // Copy the file first, so that the new one has the same mode and owner.
  'rm -f "$hba.new"; cp -p "$hba" "$hba.new"; cp -p "$hba" "$hba.before"',
  // A backup's rejects follow the lines for replication, so that they lock out no server of this cluster.
  `sed -n '/^host.*${keptMark}$/p' "$hba" >"$hba.kept"`,
  `last=$(awk '$2 == "all,replication" && $3 == "pgautofailover_replicator" { last = NR } END { print last ? last : 1 }' "$hba.block")`,
  `{ sed "\${last}r $hba.kept" "$hba.block"; sed -e '/^${begin}$/,/^${end}$/d' -e '/${keptMark}$/d' -e "$5" "$hba"; } >"$hba.new"`,
  'rm "$hba.block" "$hba.kept"',
  'sync "$hba.new" "$hba.before"; mv "$hba.new" "$hba"',
  "mistakes=$(psql 'select line_number, error from pg_hba_file_rules where error is not null') || mistakes='it could not be checked'",
  'if [ -n "$mistakes" ]; then mv "$hba.before" "$hba"; echo "pg_hba.conf was left as it is: $mistakes" >&2; exit 1; fi',
  'rm "$hba.before"; sync "$(dirname "$hba")"',
  "psql 'select pg_reload_conf()' >/dev/null",
  // A primary without standbys would wait for them, and one with a full disk is read-only.
  'export PGOPTIONS="-c synchronous_commit=local -c default_transaction_read_only=off"',
  '[ -z "$6" ] || psql "$6" >/dev/null',
].join('\n');

/** The source addresses of these containers' connections. With bridge networking, connections from the same VM come from the bridge. */
function sources({settings}: DesiredCluster, containers: readonly {address: string}[]): readonly string[] {
  const addresses = [...new Set(containers.map(({address}) => withMask(address)))];
  return settings.network === 'host' ? addresses : [...addresses, 'samenet'];
}

/** Formats an address for pg_hba.conf. An IP address gets a mask, and a host name does not. */
export function withMask(address: string): string {
  if (/^[\d.]+$/.test(address)) return `${address}/32`;
  return address.includes(':') ? `${address}/128` : address;
}
