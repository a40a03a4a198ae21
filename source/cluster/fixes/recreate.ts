import {singleQuoteWord} from '../../text/quoting.ts';
import {current} from '../sample.ts';
import type {HostSnapshot} from '../snapshot.ts';
import {advice, type Fix, fixCommand, inspectionCommand} from './fix.ts';

/**
 * The fix for a container that is missing. The other hosts show how Compose created it. The command creates nothing unless a volume of that project
 * is left, because a container on a new volume would be an empty server.
 */
export function recreateFix(hosts: readonly HostSnapshot[], host: HostSnapshot): Fix {
  const sibling = hosts
    .flatMap(({node, containers}) => current(containers)?.filter(({name}) => name === node?.container) ?? [])
    .find(({compose}) => compose !== undefined);
  const known = [...[host.node, host.monitor, host.router].map(each => each?.container), host.watcher];
  // A second container on the same volume would destroy the data. One without a network is no server.
  const other = current(host.containers)?.find(
    ({name, image, making}) => image === sibling?.image && !known.includes(name) && making?.network !== 'none',
  );
  if (other !== undefined)
    return `If it is called ${other.name} now, correct the configuration. Do not create a second container`;
  const {command = '', directory = ''} = sibling?.compose ?? {};
  const project = / -p ([\w-]+)/.exec(command)?.[1];
  if (project === undefined)
    return advice`If it has another name, correct the configuration. If it was removed, create it again as before, with its old volume. See the volumes, ${inspectionCommand(host.name, 'docker volume ls')}`;
  const hasVolume = `docker volume ls -q --filter label=com.docker.compose.project=${project} | grep .`;
  const create = `cd ${singleQuoteWord(directory)} && ${hasVolume} && ${command} up -d --no-recreate`;
  return advice`Create it again with its old volume, as on the other hosts, ${fixCommand(host.name, create)}`;
}
