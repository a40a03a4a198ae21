import type {ContainerState} from '../simulation.ts';

/** Runs a function now, or when the container is unpaused. Timers of a paused container fire only then. */
export function whenThawed(container: ContainerState, run: () => void): void {
  if (container.state === 'paused') container.held.push(run);
  else run();
}

/** Unpauses a container, and runs the work that became due while it was paused. */
export function thaw(container: ContainerState): void {
  container.state = 'running';
  for (const run of container.held.splice(0)) run();
}
