import type {HostConnection} from '../../ssh/host-connection.ts';
import {parseJsonObject, records} from '../../text/json.ts';

/** The host port that is published for a container. `none`: no port is published, so whatever listens on that port is something else. */
export type HostPort = number | 'none';

const format = [
  '{{.HostConfig.NetworkMode}}',
  '{{json .HostConfig.PortBindings}}',
  '{{json .NetworkSettings.Ports}}',
  '{{json .NetworkSettings.Networks}}',
].join('|');
const deadlineMs = 8000;

/**
 * Asks Docker which host port leads to the server in a container. `port` comes from the configuration, and may be the host port or the port inside
 * the container. Returns undefined if Docker cannot tell.
 */
export async function askHostPort(
  host: HostConnection,
  docker: readonly string[],
  container: string,
  port: number,
): Promise<HostPort | undefined> {
  const outcome = await host.run([...docker, 'inspect', '--format', format, container], {deadlineMs});
  return outcome.ok && outcome.value.exitCode === 0 ? hostPort(outcome.value.stdout, port) : undefined;
}

/** The port of the host that leads to a container's server, from the output of `docker inspect`. */
export function hostPort(inspected: string, port: number): HostPort | undefined {
  const [network = '', ...parts] = inspected.trim().split('|');
  // Go prints null for an empty map.
  const [wanted, present, networks] = parts.map(part => (part === 'null' ? {} : parseJsonObject(part)));
  if (wanted === undefined || present === undefined || networks === undefined) return undefined;
  // The container uses the ports of the host, of another container, or of a Swarm service.
  if (/^(host$|container:|ns:)/.test(network) || 'ingress' in networks) return undefined;
  const bindings = [...Object.entries(present), ...Object.entries(wanted)].flatMap(([name, outside]) =>
    records(outside)
      .map(each => ({inside: Number.parseInt(name, 10), outside: Number(each.HostPort)}))
      .filter(each => each.outside > 0),
  );
  const binding = bindings.find(each => each.outside === port) ?? bindings.find(each => each.inside === port);
  return binding?.outside ?? 'none';
}
