import {text} from 'node:stream/consumers';
import {firstParameterStatements} from '../../bootstrap/files/first-parameters.ts';
import {writeHbaScript} from '../../bootstrap/files/pg-hba.ts';
import {encryptionScript} from '../../bootstrap/survey/encryption.ts';
import {registrationScript} from '../../bootstrap/survey/host/facts.ts';
import {softwareScript} from '../../bootstrap/survey/image/software.ts';
import {setParametersScript} from '../../bootstrap/survey/noted-parameters.ts';
import {serverSurveyQuery} from '../../bootstrap/survey/server.ts';
import {overlayPath} from '../model/machines/container-files.ts';
import {dataDirectory} from '../model/machines/paths.ts';
import type {ProgramContainer, SimulatedProcess} from '../model/machines/program.ts';
import type {World} from '../model/world.ts';
import {outputOf} from '../shell/output.ts';

/** Simulates the scripts that `pgaf bootstrap` runs in a container. Returns undefined for any other script. */
export async function runBootstrapScript(
  process: SimulatedProcess,
  place: ProgramContainer,
  script: string,
): Promise<number | undefined> {
  const {out} = outputOf(process);
  if (script === writeHbaScript) {
    place.world.files(place.host).set(overlayPath(place.container, hbaFile), await text(process.stdin));
    return 0;
  }
  if (script === setParametersScript) {
    // A simulated server has no parameters of its own, and its log keeps the default prefix.
    const input = (await text(process.stdin)).replace(firstParameterStatements({}).join(''), '');
    return input.replace(/^.*(?:max_slot_wal_keep_size|pgaf\.wal_budget).*$/gm, '').includes('alter system ')
      ? undefined
      : 0;
  }
  if (script === softwareScript) {
    await out(softwareFacts);
    return 0;
  }
  if (script === registrationScript) {
    const monitor = variable(place, 'PGAF_MONITOR');
    if (monitor !== '') await out(`place ${monitor}\n${place.world.monitor.answers() ? 'answers\n' : ''}`);
    return 0;
  }
  if (script !== encryptionScript) return undefined;
  const isOn = variable(place, 'PGAF_SSL').includes('--ssl-self-signed');
  await out(isOn ? `mode require\nssl on ${dataDirectory}/server.crt\n` : 'mode prefer\nplain\nssl off server.crt\n');
  return 0;
}

/** The output of psql for the bootstrap's survey of a server; undefined for other commands, or when the server does not answer. */
export function serverSurvey(place: ProgramContainer, commands: readonly string[]): string | undefined {
  if (commands[0] !== serverSurveyQuery) return undefined;
  const {world, host, container} = place;
  const found = world.postgres(host, container);
  if (!found.ok) return undefined;
  const {catalog, inRecovery, receiverHost} = found.value;
  const own = [...catalog.databases].map(([name, owner]) => [name, [owner, false]]);
  return `${JSON.stringify({
    hba: world.files(host).get(overlayPath(container, hbaFile)) ?? copiedHba(world, inRecovery),
    parameters: {},
    noted: null,
    required: {},
    waiting: [],
    databases: {postgres: ['postgres', true], template1: ['postgres', true], ...Object.fromEntries(own)},
    follows: inRecovery ? (receiverHost ?? null) : null,
    roles: ['postgres', 'pgautofailover_monitor', 'pgautofailover_replicator', ...catalog.roles],
    bytes: 24_000_000,
  })}\n`;
}

/** The user, software versions and locales of the simulated image. */
export const softwareFacts = [
  ...['user 1000 docker', 'home /var/lib/postgres', 'postgres (PostgreSQL) 15.13', '"pgautofailover": "2.0"'],
  ...['glibc 2.36', 'locales C C.utf8 POSIX en_US.utf8', ''],
].join('\n');

const hbaFile = `${dataDirectory}/pg_hba.conf`;

/** The pg_hba.conf that a standby has copied from its primary with the base backup. */
function copiedHba(world: World, isStandby: boolean): string {
  if (!isStandby) return '';
  const files = world
    .hosts()
    .flatMap(({name}) =>
      world.containers(name).flatMap(each => world.files(name).get(overlayPath(each.name, hbaFile)) ?? []),
    );
  return files[0] ?? '';
}

function variable({world, host, container}: ProgramContainer, name: string): string {
  const environment = world.containers(host).find(each => each.name === container)?.environment ?? [];
  return environment.find(each => each.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';
}
