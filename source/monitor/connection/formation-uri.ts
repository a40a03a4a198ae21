import {runInContainer} from '../../docker/container-command.ts';
import {containerOwner} from '../../docker/containers/owner.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {withBrackets} from './connection-string.ts';

/** Runs `pg_autoctl show uri` in the monitor's container. Returns the formation's connection string, which never holds a password. */
export async function readFormationUri(
  host: HostConnection,
  docker: readonly string[],
  container: string,
  formation: string,
): Promise<Outcome<string | undefined>> {
  const owner = await containerOwner(host, docker, container);
  if (!owner.ok) return owner;
  const result = await runInContainer({host, docker, container}, ['pg_autoctl', 'show', 'uri'], {owner: owner.value});
  if (!result.ok) return result;
  const {exitCode, stdout, stderr} = result.value;
  if (exitCode !== 0) {
    return bad('command-failed', `\`pg_autoctl show uri\` in ${container} ended with status ${exitCode ?? '?'}`, {
      ...(stderr.trim() === '' ? {} : {detail: stderr.trim()}),
    });
  }
  const rows = withBrackets(stdout)
    .split('\n')
    .map(line => line.split('|').map(cell => cell.trim()));
  return good(rows.find(([type, name]) => type === 'formation' && name === formation)?.[2]);
}
