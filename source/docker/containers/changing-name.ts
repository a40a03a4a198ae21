import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {parseJson, record} from '../../text/json.ts';
import {dockerOutput} from '../docker-problem.ts';

const deadlineMs = 8000;
/** The labels that distinguish the containers of different clusters. */
const owningLabels = ['com.docker.swarm.service.name', 'com.docker.compose.project'];

/** Whether a configured container is a name pattern (`orders_pg1.*`) or a label (`NAME=VALUE`) instead of a fixed name. */
export function isChanging(container: string): boolean {
  return /[*=]/.test(container);
}

/**
 * Finds the present name of a container from a name pattern or a label. Swarm keeps replaced containers, so the newest running match wins, or else
 * the newest match (`docker ps` lists it first). Matches from several Compose projects or Swarm services are a configuration error, because the
 * newest may belong to another cluster.
 */
export async function presentName(
  host: HostConnection,
  docker: readonly string[],
  container: string,
): Promise<Outcome<string>> {
  const filter = container.includes('=') ? ['--filter', `label=${container}`] : [];
  const argv = [...docker, 'ps', '--all', ...filter, '--format', '{{.Names}}|{{.Status}}|{{json .Labels}}'];
  const listed = dockerOutput(await host.run(argv, {deadlineMs}), {host: host.name, docker});
  if (!listed.ok) return listed;
  const parts = container.split('*').map(part => RegExp.escape(part));
  const wanted = container.includes('=') ? /./ : new RegExp(`^${parts.join('.*')}$`);
  const found = listed.value.split('\n').flatMap(line => {
    const [name = '', status = '', ...labels] = line.split('|');
    return wanted.test(name) ? [{name, runs: status.startsWith('Up'), owner: ownerOf(labels.join('|'))}] : [];
  });
  const newest = found.find(({runs}) => runs) ?? found[0];
  if (newest === undefined)
    return bad('container-missing', `no container on ${host.name} fits ${container}`, {
      remedy: `compare the configuration with: ${docker.join(' ')} ps -a`,
    });
  const owners = Map.groupBy(found, ({owner}) => owner);
  if (owners.size === 1) return good(newest.name);
  const names = [...owners].map(([owner = 'no project', [first]]) => `${first?.name} (${owner})`);
  return bad(
    'configuration',
    `${container} fits containers of different Compose projects or Swarm services on ${host.name}: ${names.join(', ')}`,
    {remedy: 'in the configuration, write more of the name, so that only the container of this cluster fits'},
  );
}

/** The Swarm service or Compose project in the labels of a container, as JSON: `NAME=VALUE,…` from docker, an object from podman. */
function ownerOf(json: string): string | undefined {
  const labels = parseJson(json);
  const texts =
    typeof labels === 'string'
      ? labels.split(',')
      : Object.entries(record(labels)).map(([name, value]) => `${name}=${String(value)}`);
  for (const label of owningLabels) {
    const text = texts.find(each => each.startsWith(`${label}=`));
    if (text !== undefined) return text.slice(label.length + 1);
  }
  return undefined;
}
