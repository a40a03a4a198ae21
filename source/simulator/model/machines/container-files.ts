import {filesBelow, type SimulatedFiles} from './files.ts';
import {dataDirectory, homeDirectory as home, monitorUri} from './paths.ts';
import type {ProgramContainer} from './program.ts';

/** The paths of pg_autoctl's files in a container. */
export const autoctlFiles = {
  config: `${home}/.config/pg_autoctl${dataDirectory}/pg_autoctl.cfg`,
  state: `${home}/.local/share/pg_autoctl${dataDirectory}/pg_autoctl.state`,
  pid: `/tmp/pg_autoctl${dataDirectory}/pg_autoctl.pid`,
};

/** The path on the host of a file that was copied into a container. */
export function overlayPath(container: string, path: string): string {
  return `/var/lib/docker/overlay2/${container}${path}`;
}

/** Removes the files that a container has written outside its volume. */
export function removeOverlay(files: SimulatedFiles, container: string): void {
  for (const path of files.keys()) if (path.startsWith(overlayPath(container, '/'))) files.delete(path);
}

/** The text files that can be read in a container, by their paths. */
export function containerFiles(place: ProgramContainer): Map<string, string> {
  const {world, host, container} = place;
  const postgres = world.postgres(host, container);
  const files = new Map([[autoctlFiles.config, configText(place)]]);
  if (postgres.ok) {
    files.set(
      `${dataDirectory}/postgresql-auto-failover.conf`,
      `# Settings by pg_auto_failover\nport = ${postgres.value.port}\nsynchronous_commit = on\n` +
        `synchronous_standby_names = '${postgres.value.synchronousStandbyNames}'\nwal_log_hints = on\n`,
    );
  }
  for (const [path, text] of filesBelow(world.files(host), overlayPath(container, ''))) files.set(`/${path}`, text);
  return files;
}

/** The settings in a container's pg_autoctl.cfg, by section. */
export function configuration({world, host, container}: ProgramContainer): Map<string, Map<string, string>> {
  const view = world.containers(host).find(each => each.name === container);
  const address = world.host(host)?.address ?? host;
  const keeper = world.keeper(host, container);
  const own: [string, string][] =
    view?.role === 'monitor'
      ? [['role', 'monitor']]
      : [
          ['role', 'keeper'],
          ['monitor', monitorUri(world)],
          ['formation', keeper?.formation ?? 'default'],
          ['group', String(keeper?.group ?? 0)],
          ['name', keeper?.nodeName ?? container],
        ];
  return new Map([
    ['pg_autoctl', new Map([...own, ['hostname', address], ['nodekind', 'standalone']])],
    [
      'postgresql',
      new Map([
        ['pgdata', dataDirectory],
        ['pg_ctl', '/usr/lib/postgresql/15/bin/pg_ctl'],
        ['dbname', view?.role === 'monitor' ? 'pg_auto_failover' : 'postgres'],
        ['host', '/var/run/postgresql'],
        ['port', String(view?.port ?? 5432)],
        ['listen_addresses', '*'],
        ['auth_method', 'trust'],
      ]),
    ],
    [
      'ssl',
      new Map([
        ['active', '0'],
        ['sslmode', 'prefer'],
      ]),
    ],
  ]);
}

function configText(place: ProgramContainer): string {
  const sections = [...configuration(place)].map(([name, settings]) => {
    const lines = [...settings].map(([key, value]) => `${key} = ${value}`);
    return `[${name}]\n${lines.join('\n')}\n`;
  });
  return `${sections.join('\n')}\n`;
}
