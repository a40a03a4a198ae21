import type {ClusterConfiguration} from '../../source/config/configuration.ts';
import {overlayPath} from '../../source/simulator/model/machines/container-files.ts';
import {dataDirectory} from '../../source/simulator/model/machines/paths.ts';
import type {World} from '../../source/simulator/model/world.ts';
import {serveWorld} from '../simulator/embedded/serve-world.ts';
import {settledWorld} from '../simulator/settled-world.ts';
import {plantedSecrets} from '../triage/planted-secrets.ts';

/** A simulated cluster whose logs, files and environments are full of secrets, with a different secret in each place. */
export type PlantedCluster = {
  world: World;
  configuration: ClusterConfiguration;
  secrets: readonly string[];
  /** Calls back the next time that a container's log is read on this host. */
  onLogRead(host: string, then: () => void): void;
  close(): Promise<void>;
};

export async function openPlantedCluster(): Promise<PlantedCluster> {
  const world = settledWorld(1, {startAt: Date.now() - 20_000});
  const secrets: string[] = [];
  const plant = (place: string) =>
    plantedSecrets.map(([, text], index) => {
      const secret = `S3cr3t${place}x${index}q`;
      secrets.push(secret);
      return text(secret);
    });
  const readers = new Map<string, () => void>();
  const logs = new Map<string, readonly string[]>();
  const environments = new Map<string, readonly string[]>();
  for (const [number, {name: host}] of world.hosts().entries()) {
    const compose = plant(`compose${number}`).map(text => `# a service\n${text}\n`);
    world.files(host).set('/opt/pgaf/compose.yaml', compose.join(''));
    for (const {name} of world.containers(host)) {
      const folder = overlayPath(name, dataDirectory);
      world.files(host).set(`${folder}/pg_hba.conf`, plant(`hba${number}${name}`).join('\n'));
      logs.set(`${host} ${name}`, plant(`log${number}${name}`));
      environments.set(
        `${host} ${name}`,
        plant(`environment${number}${name}`).map(text => `NOTE=${text}`),
      );
    }
  }
  // Dated now, because a report omits lines that are newer than its start.
  const at = world.now() - 1000;
  const planted: World = {
    ...world,
    lines(host, container) {
      readers.get(host)?.();
      readers.delete(host);
      const lines = (logs.get(`${host} ${container}`) ?? []).flatMap(text => text.split('\n'));
      const time = new Date(at).toISOString().slice(11, 19);
      return [
        ...world.lines(host, container),
        ...lines.map(text => ({at, stream: 'stderr' as const, text: `${time} 20 ERROR ${text}`})),
      ];
    },
    containers: host =>
      world.containers(host).map(container => ({
        ...container,
        environment: [...container.environment, ...(environments.get(`${host} ${container.name}`) ?? [])],
      })),
  };
  return {
    ...(await serveWorld(planted, 1)),
    ...{world, secrets},
    onLogRead: (host, then) => void readers.set(host, then),
  };
}
