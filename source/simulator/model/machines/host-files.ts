import type {SimulatedHost} from '../simulation.ts';

/** This file exists once Docker has the image of pg_auto_failover. */
export const imageFile = '/var/lib/docker/image';

/** Writes the Compose file that describes the containers of a host. */
export function writeComposeFile(host: SimulatedHost): void {
  const containers = [...host.containers.values()];
  const services = containers.map(
    ({name, image, port, restartPolicy, tmpfs, command}) => `  ${name}:
    image: ${image}
    container_name: ${name}
    network_mode: host
    restart: ${restartPolicy}
    stop_grace_period: 60s${tmpfs ? '\n    tmpfs: /tmp' : ''}
    environment:
      PGDATA: /var/lib/postgres/pgaf
      PGPORT: "${port}"
    volumes:
      - ${name}_home:/var/lib/postgres
    command: ${command.join(' ')}
`,
  );
  const volumes = containers.map(({name}) => `  ${name}_home:\n    name: ${name}_home\n`);
  const text = `name: pgaf\nservices:\n${services.join('')}volumes:\n${volumes.join('')}`;
  host.files.set('/opt/pgaf/compose.yaml', text);
}
