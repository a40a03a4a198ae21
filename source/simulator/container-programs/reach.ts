import {connectivityMark, monitorTarget} from '../../triage/sources/connectivity-script.ts';
import type {ProgramContainer, SimulatedProcess} from '../model/machines/program.ts';
import {outputOf} from '../shell/output.ts';
import {waitFor} from '../shell/wait.ts';
import {openServer} from './find-server.ts';
import {noAnswer} from './sql-server.ts';

/** How long the real reachability script waits for an address that does not answer. */
const triesMs = 3000;

/** Simulates the script that tests whether other servers are reachable. Its arguments are the mode, the role and the targets. */
export async function tryToReach(
  process: SimulatedProcess,
  place: ProgramContainer,
  [, role = '', ...targets]: readonly string[],
): Promise<number> {
  const {out} = outputOf(process);
  await Promise.all(
    targets.map(async (target, number) => {
      const [host = '', port = ''] = (target === monitorTarget ? monitorAddress(place) : target).split(' ');
      const user = target === monitorTarget ? 'autoctl_node' : role;
      // Try `postgres`, then the monitor's database: the server counts as reachable if it has either.
      const open = (database: string) => openServer(place, {host, port: Number(port), database, user});
      const first = open('postgres');
      const answer = typeof first === 'string' && first !== noAnswer ? open('pg_auto_failover') : first;
      if (answer === noAnswer) {
        await waitFor(place.world, triesMs, process.signal);
        await out(`${connectivityMark} ${number} 124 \n`);
      } else if (typeof answer === 'string') {
        await out(`${connectivityMark} ${number} 1 ${answer.replaceAll(/\s+/g, ' ').trim()}\n`);
      } else {
        await out(`${connectivityMark} ${number} 0 \n`);
      }
    }),
  );
  return 0;
}

function monitorAddress({world}: ProgramContainer): string {
  const found = world
    .hosts()
    .flatMap(({name, address}) => world.containers(name).map(container => ({address, ...container})))
    .find(({role}) => role === 'monitor');
  return `${found?.address ?? ''} ${found?.port ?? ''}`;
}
