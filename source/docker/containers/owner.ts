import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {runInContainer} from '../container-command.ts';
import {dataScript} from '../data/data-directory.ts';
import {dockerOutput} from '../docker-problem.ts';

/** The user that should run pg_autoctl and psql in a container. `user` is undefined if that is the container's default user. */
export type ContainerOwner = {
  user: string | undefined;
  pgdata: string | undefined;
  /** The port of PostgreSQL inside the container, while PostgreSQL runs. The published port may differ. */
  port?: number;
};

/** PostgreSQL never runs as root or as a user without a name, so such an owner comes from a chown. */
export const withoutStrangeOwner =
  '[ "$(id -u)" = 0 ] || case $(stat -c %U "$data" 2>/dev/null) in root|UNKNOWN) owner=$(id -u) ;; esac';

/**
 * Finds the owner of PGDATA, who is the user that runs PostgreSQL. That user differs from the container's user if the container starts as root
 * (`user: "0:0"` in a Compose file, or an image that uses `su` or gosu). Prints the uid of this process, the uid of the owner and PGDATA, then the
 * port from line 4 of PostgreSQL's pid file.
 */
export const ownerScript = `
${dataScript}
owner=$(stat -c %u "$data" 2>/dev/null || echo -)
${withoutStrangeOwner}
echo "$(id -u) $owner $data"
sed -n '4s/^/port /p' "$data/postmaster.pid" 2>/dev/null || true`.trim();

/** Runs a script in a container to find the owner of PGDATA. `pgdata` is the configured path, if any. */
export async function containerOwner(
  host: HostConnection,
  docker: readonly string[],
  container: string,
  {deadlineMs = 5000, pgdata: configured}: {deadlineMs?: number; pgdata?: string | undefined} = {},
): Promise<Outcome<ContainerOwner>> {
  const outcome = await runInContainer({host, docker, container}, ['sh', '-c', ownerScript], {
    owner: {pgdata: configured},
    deadlineMs,
  });
  const output = dockerOutput(outcome, {host: host.name, docker, container});
  if (!output.ok) return output;
  const stdout = output.value;
  const match = /^(\d+) (\d+|-) (.*)$/m.exec(stdout);
  if (match === null)
    return bad('command-failed', `${container} on ${host.name} did not report who owns PGDATA`, {detail: stdout});
  const [, own = '', owner = '-', pgdata = ''] = match;
  const port = /^port (\d+)$/m.exec(stdout)?.[1];
  return good({
    user: owner === '-' || owner === own ? undefined : owner,
    pgdata: owner === '-' ? configured : pgdata,
    ...(port === undefined ? {} : {port: Number(port)}),
  });
}
