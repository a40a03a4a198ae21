import {type ClusterModel, isCut, isRunning, type Node, notify, rowOf, type Work} from './world.ts';

const attempts = 3;

/** The monitor's health check of one node (health_check_worker.c). It only stores its result, so the model does that itself. */
export function* runHealthCheck(world: ClusterModel, node: Node): Work {
  const {preset, monitor} = world;
  const answers = () => isRunning(node) && !isCut(world, 0, node.id);
  for (;;) {
    yield preset.checkPeriod * (1 + 0.05 * world.random());
    for (let attempt = 1; attempt < attempts && !answers(); attempt += 1)
      yield preset.retryDelay + (node.hasPower ? 0 : preset.checkTimeout);
    if (monitor.isUp) storeHealth(world, node, answers() ? 1 : 0);
  }
}

export function storeHealth(world: ClusterModel, node: Node, health: 0 | 1): void {
  const row = rowOf(world, node);
  if (row === undefined) return;
  row.checkAt = world.now;
  if (row.health === health) return;
  row.health = health;
  const description = `Node "n${node.id}" is marked as ${health === 1 ? 'healthy' : 'unhealthy'} by the monitor`;
  world.monitor.table.events.push({...row, at: world.now, description});
  notify(world);
}
