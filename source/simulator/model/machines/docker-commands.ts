import {createNode} from '../keeper/node-start.ts';
import {newPostgres} from '../postgres/postgres.ts';
import type {ContainerState, Simulation} from '../simulation.ts';
import type {DockerCommands} from '../world.ts';
import {hostNamed} from '../world-faults.ts';
import {emit, killContainer, nodeOf, startContainer, stopContainer} from './container.ts';
import {removeOverlay} from './container-files.ts';
import {newContainer, newNode} from './new-container.ts';

/** Creates the Docker operations for the hosts of a simulation. */
export function createDocker(simulation: Simulation): DockerCommands {
  const withContainer =
    (run: (container: ContainerState) => string | undefined) =>
    (host: string, name: string): string | undefined => {
      const container = hostNamed(simulation, host).containers.get(name);
      return container === undefined ? `Error response from daemon: No such container: ${name}` : run(container);
    };
  const stop = withContainer(container => {
    stopContainer(simulation, container, true);
    return undefined;
  });
  return {
    start: withContainer(container => {
      startContainer(simulation, container);
      return undefined;
    }),
    stop,
    restart: withContainer(container => {
      if (container.state !== 'running') startContainer(simulation, container);
      else {
        stopContainer(simulation, container, false, () => {
          startContainer(simulation, container);
          emit(simulation, container, 'restart');
        });
      }
      return undefined;
    }),
    updateRestartPolicy(host, name, policy) {
      return withContainer(container => {
        container.restartPolicy = policy;
        if (policy === 'no' && container.state === 'restarting') {
          container.state = 'exited';
          container.life += 1;
        }
        emit(simulation, container, 'update');
        return undefined;
      })(host, name);
    },
    create(hostName, settings) {
      const host = hostNamed(simulation, hostName);
      const existing = host.containers.get(settings.name);
      const container = existing ?? newContainer(host, settings);
      if (existing === undefined) {
        host.containers.set(container.name, container);
        if (settings.role.kind === 'node') newNode(simulation, container, settings.role);
        else if (simulation.monitor.container === undefined) {
          simulation.monitor.container = container;
          simulation.monitor.host = host;
          simulation.monitor.name = container.name;
          simulation.monitor.port = container.port;
        } else return 'Error response from daemon: there is a monitor already';
        emit(simulation, container, 'create');
      }
      startContainer(simulation, container);
      return undefined;
    },
    emptyData: withContainer(container => {
      const node = nodeOf(simulation, container);
      if (node?.postgres.running === true) return 'Postgres runs on it';
      if (node !== undefined)
        Object.assign(node.postgres, newPostgres(node.group.main, node.postgres.systemIdentifier));
      return undefined;
    }),
    createAgain: (host, name, ended) =>
      withContainer(container => {
        const node = nodeOf(simulation, container);
        if (node === undefined) return 'there is no node in it';
        if (container.state === 'running') return 'pg_autoctl is already running with pid 1';
        container.life += 1;
        createNode(simulation, node, ended);
        return undefined;
      })(host, name),
    remove(hostName, name, volumes) {
      return withContainer(container => {
        killContainer(simulation, container);
        container.life += 1;
        const node = nodeOf(simulation, container);
        if (node !== undefined) {
          if (!volumes) container.host.volumes.set(name, {state: node.state, postgres: node.postgres});
          simulation.nodes = simulation.nodes.filter(other => other !== node);
          node.group.nodes = node.group.nodes.filter(other => other !== node);
          // Forget the group when its last node and volume are gone, so that a new cluster inherits nothing from it.
          const isKept = [...simulation.hosts.values()].some(host => host.volumes.size > 0);
          if (volumes && node.group.nodes.length === 0 && !isKept)
            simulation.groups = simulation.groups.filter(other => other !== node.group);
        }
        container.host.containers.delete(name);
        removeOverlay(container.host.files, name);
        if (container === simulation.monitor.container) {
          simulation.monitor.container = undefined;
          if (volumes) simulation.monitor.database.clear();
        }
        emit(simulation, container, 'destroy');
        return undefined;
      })(hostName, name);
    },
  };
}
