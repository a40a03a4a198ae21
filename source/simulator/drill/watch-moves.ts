import type {DockerCommands, World} from '../model/world.ts';
import type {MonitorCall} from '../monitor-functions/answer.ts';
import type {DrillMoveListener} from './record-drill.ts';

/** Wraps a world, so that `moved` is called for every change that the user makes, with the reason if it is refused. */
export function watchMoves(world: World, moved: DrillMoveListener): World {
  const {monitor, docker} = world;
  /** Runs a Docker command in this world, and reports it with a function that repeats it in another world. */
  const runAndReport = (words: string, act: (commands: DockerCommands) => string | undefined) => {
    const refused = act(docker);
    moved(words, refused, again => void act(again.docker));
    return refused;
  };
  const watchedDocker: DockerCommands = {
    start: (host, name) => runAndReport(`docker start ${name}`, each => each.start(host, name)),
    stop: (host, name) => runAndReport(`docker stop ${name}`, each => each.stop(host, name)),
    restart: (host, name) => runAndReport(`docker restart ${name}`, each => each.restart(host, name)),
    updateRestartPolicy: docker.updateRestartPolicy,
    emptyData: (host, name) => runAndReport(`empty PGDATA of ${name}`, each => each.emptyData(host, name)),
    createAgain: (host, name, ended) =>
      runAndReport(`pg_autoctl create postgres in ${name}`, each =>
        each.createAgain(host, name, status => (each === docker ? ended(status) : undefined)),
      ),
    create: (host, container) =>
      runAndReport(`docker compose up ${container.name}`, each => each.create(host, container)),
    remove: (host, name, volumes) => runAndReport(`docker rm ${name}`, each => each.remove(host, name, volumes)),
  };
  return {
    ...world,
    docker: watchedDocker,
    faults: {
      ...world.faults,
      endSession(name, pid) {
        world.faults.endSession(name, pid);
        moved(`end session ${pid} in ${name}`, undefined, again => again.faults.endSession(name, pid));
      },
    },
    supervisor: {
      ...world.supervisor,
      restartPostgres(host, name, restarted) {
        moved(`restart postgres in ${name}`, undefined, again => {
          again.supervisor.restartPostgres(host, name, () => undefined);
        });
        return world.supervisor.restartPostgres(host, name, restarted);
      },
    },
    monitor: {
      ...monitor,
      // These properties are getters, because spreading the wrapped world would copy their current values.
      get host() {
        return monitor.host;
      },
      get container() {
        return monitor.container;
      },
      get port() {
        return monitor.port;
      },
      call(call) {
        const answer = monitor.call(call);
        moved(
          formatMonitorCall(call),
          answer.ok ? undefined : answer.error.message,
          again => void again.monitor.call(call),
        );
        return answer;
      },
    },
  };
}

function formatMonitorCall({call, ...parameters}: MonitorCall): string {
  return [call, ...Object.values(parameters)].join(' ');
}
