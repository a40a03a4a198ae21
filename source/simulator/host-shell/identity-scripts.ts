import {Readable} from 'node:stream';
import {guardedScript, refusedMark, refusedStatus} from '../../docker/guarded-command.ts';
import {identityMark, outsideIdentityScript} from '../../docker/pg-autoctl/node-identity.ts';
import {dockerLogScript} from '../../logs/scripts/docker-log.ts';
import {partOfOutputScript} from '../../logs/sources/stopped-files.ts';
import {identityLine, identityOf} from '../model/identity.ts';
import type {SimulatedProcess} from '../model/machines/program.ts';
import type {World} from '../model/world.ts';
import {capturedOutput, nowhere, outputOf} from '../shell/output.ts';

/**
 * Simulates the console's host scripts that read which node a container is, and that run a command only if the identity matches. Returns undefined for
 * any other command.
 */
export async function runIdentityScript(
  process: SimulatedProcess,
  {world, host}: {world: World; host: string},
  run: (process: SimulatedProcess) => Promise<number>,
): Promise<number | undefined> {
  const [, option, script, , ...parameters] = process.argv;
  if (option !== '-c') return undefined;
  // Run the command without the output limit, because simulated output is always shorter than that limit.
  if (script === partOfOutputScript) return run({...process, argv: parameters.slice(2)});
  if (script === dockerLogScript) {
    // A simulated power cut never damages a log file, so plain `docker logs` is enough.
    const [container = '', tail = '', since = '', follow = '', ...docker] = parameters;
    const options = [follow, `--tail=${tail}`, since === '' ? '' : `--since=${since}`].filter(word => word !== '');
    return run({...process, argv: [...docker, 'logs', '--timestamps', ...options, container]});
  }
  if (script === outsideIdentityScript) {
    const [container = ''] = parameters;
    const isThere = world.containers(host).some(each => each.name === container);
    const line = isThere
      ? identityLine(identityOf(world, host, container))
      : `${identityMark} node= system= role=stopped name=\n`;
    await outputOf(process).out(line);
    return 0;
  }
  if (script !== guardedScript) return undefined;
  const [required = '', forbidden = '', identify = '', ...argv] = parameters;
  const asking = {...process, argv: ['sh', '-c', identify], stdin: Readable.from([]), stderr: nowhere()};
  const found = (await capturedOutput(asking, run)).split('\n').findLast(line => line.startsWith(identityMark)) ?? '';
  const facts = found
    .replace(/ name=.*/, '')
    .trim()
    .split(' ');
  const words = (text: string) => text.split(' ').filter(word => word !== '');
  if (words(required).every(fact => facts.includes(fact)) && !words(forbidden).some(fact => facts.includes(fact)))
    return run({...process, argv});
  await outputOf(process).error(`${refusedMark} ${found.trim()} \n`);
  return refusedStatus;
}
