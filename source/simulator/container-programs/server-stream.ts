import {duplexPair} from 'node:stream';
import {streamMark} from '../../monitor/connection/container-stream.ts';
import type {ContainerPlace, SimulatedProcess} from '../model/machines/program.ts';
import {serveMonitor} from '../monitor-server/serve-monitor.ts';
import {outputOf} from '../shell/output.ts';

/** Connects its input and output with the monitor's server in its own container, until one side ends. */
export async function streamToServer(process: SimulatedProcess, {world, container}: ContainerPlace): Promise<number> {
  const {monitor} = world;
  if (container !== monitor.container || !(monitor.answers() || monitor.recovers())) {
    await outputOf(process).error(`bash: connect: Connection refused\n`);
    return 1;
  }
  await outputOf(process).out(`${streamMark}\n`);
  const [near, far] = duplexPair();
  const over = Promise.withResolvers<void>();
  const end = () => over.resolve();
  for (const stream of [near, far]) stream.on('error', end);
  near.once('close', end).once('end', end);
  process.signal.addEventListener('abort', end);
  process.stdin.once('end', end);
  serveMonitor(world, far);
  process.stdin.pipe(near);
  near.pipe(process.stdout, {end: false});
  await over.promise;
  process.signal.removeEventListener('abort', end);
  process.stdin.unpipe(near);
  near.destroy();
  far.destroy();
  return 0;
}
