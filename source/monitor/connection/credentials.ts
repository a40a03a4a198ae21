import {runInContainer} from '../../docker/container-command.ts';
import {containerOwner} from '../../docker/containers/owner.ts';
import {dockerOutput} from '../../docker/docker-problem.ts';
import {bad, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {parseJson} from '../../text/json.ts';
import {type ConnectionTarget, parseConnectionString} from './connection-string.ts';

const deadlineMs = 8000;

/** Asks pg_autoctl in the monitor's container for the monitor's own connection string. The answer may hold a password. */
export async function credentialsOfContainer(
  host: HostConnection,
  docker: readonly string[],
  container: string,
  pgdata?: string,
): Promise<Outcome<ConnectionTarget>> {
  const owner = await containerOwner(host, docker, container, {pgdata});
  if (!owner.ok) return owner;
  // With `--formation monitor`, pg_autoctl only reads its configuration file. Otherwise it calls a function of the monitor's extension.
  const words = ['pg_autoctl', 'show', 'uri', '--formation', 'monitor', '--json'];
  const outcome = await runInContainer({host, docker, container}, words, {owner: owner.value});
  const output = dockerOutput(outcome, {host: host.name, docker, container});
  if (!output.ok) return output;
  const uri = monitorUri(output.value);
  if (uri === undefined) {
    return bad(
      'monitor-unknown',
      `pg_autoctl in ${container} on ${host.name} did not print the monitor's connection string`,
      {
        remedy: 'check `monitor.container` in the configuration',
      },
    );
  }
  return parseConnectionString(uri);
}

/** Asks the keeper in the container of a data node where its monitor is. The answer may hold a password. */
export async function credentialsOfKeeper(
  host: HostConnection,
  docker: readonly string[],
  container: string,
  pgdata?: string,
): Promise<Outcome<ConnectionTarget>> {
  const owner = await containerOwner(host, docker, container, {pgdata});
  if (!owner.ok) return owner;
  const words = ['pg_autoctl', 'config', 'get', 'pg_autoctl.monitor'];
  const outcome = await runInContainer({host, docker, container}, words, {owner: owner.value});
  return outcome.ok ? parseConnectionString(outcome.value.stdout) : outcome;
}

/** Reads the password of autoctl_node from a ~/.pgpass in a container. `pgaf bootstrap` writes such a file. */
export async function passwordInContainer(
  host: HostConnection,
  docker: readonly string[],
  container: string,
): Promise<string | undefined> {
  const files = ['/var/lib/postgres', '/var/lib/postgresql', '/home/postgres', '/root'].map(home => `${home}/.pgpass`);
  const words = ['sed', '-n', 's/^[^#]*:autoctl_node://p;T;q', ...files];
  const outcome = await runInContainer({host, docker, container}, words);
  // The exit status is ignored: the script fails whenever one of the files is missing.
  const password = outcome.ok ? outcome.value.stdout.trim() : '';
  return password === '' ? undefined : password.replaceAll(/\\(.)/g, '$1');
}

/** A script that prints the monitor's passwords from the folders of `pgaf bootstrap`. Its arguments are the container and the configured folder. */
const keptPasswordScript = [
  'for folder in "$HOME"/pgaf/* "$2"; do',
  '  grep -qsxF "    container_name: $1" "$folder/docker-compose.yml" && sed -n "s/^PGAF_MONITOR_PASSWORD=//p; s/^PGAF_NEXT_MONITOR_PASSWORD=//p" "$folder/secrets.env"',
  'done',
].join('\n');

/**
 * Reads the monitor's password from the file that a bootstrap keeps on the host. This needs no Docker, which may be down. During a change of the
 * passwords there are two, and the monitor may have either.
 */
export async function passwordsOnHost(
  host: Pick<HostConnection, 'run'>,
  container: string,
  folder = '/opt/pgaf',
): Promise<readonly string[]> {
  const outcome = await host.run(['sh', '-c', keptPasswordScript, 'password', container, folder], {deadlineMs});
  return outcome.ok ? [...new Set(outcome.value.stdout.match(/^[A-Za-z0-9]{16,}$/gm))] : [];
}

/** The monitor's URI in what `pg_autoctl show uri --json` prints: a list of {type, name, uri}, an object {monitor: uri}, or the bare text. */
export function monitorUri(output: string): string | undefined {
  const text = output.trim();
  if (/^postgres(ql)?:\/\/\S+$/.test(text)) return text;
  const value = parseJson(text);
  const entries: unknown[] = Array.isArray(value) ? value : [value];
  for (const entry of entries) {
    if (typeof entry === 'string') return entry;
    if (typeof entry !== 'object' || entry === null) continue;
    if ('type' in entry && entry.type === 'monitor' && 'uri' in entry && typeof entry.uri === 'string')
      return entry.uri;
    if ('monitor' in entry && typeof entry.monitor === 'string') return entry.monitor;
  }
  return undefined;
}
