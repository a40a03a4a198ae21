import {contradicts} from '../../simulator/false-words.ts';
import {overSsh} from '../over-ssh.ts';
import {play} from '../play.ts';

/** A fault, the seconds until the verdict about writes becomes correct and stays correct, and the verdict's level after 10 s. */
type FirstAnswer = {fault: string; seconds: number; level: string};

const faultAt = 5;
const playedSeconds = 120;

const faults: ReadonlyArray<readonly [fault: string, ...steps: readonly string[]]> = [
  ['the machine of the primary loses its power', 'poweroff vm1'],
  ['the machine of the primary is cut off from everything', 'partition vm1'],
  ['the network between the primary and the other machines is cut', 'partition vm1 vm2', 'partition vm1 vm3'],
  ['the container of the primary is stopped', 'stop pg_node1'],
  ['the container of the primary is killed', 'kill pg_node1'],
  ['the disk of the primary is full', 'disk vm1 100'],
  ['both standbys are lost', 'poweroff vm2', 'kill pg_node3'],
  ['all machines lose their power', 'poweroff vm1', 'poweroff vm2', 'poweroff vm3'],
  ['one standby is lost', 'poweroff vm2'],
  ['the monitor and a standby are lost', 'poweroff vm3'],
  ['pg_autoctl of the primary ends', 'kill-keeper pg_node1'],
  ['sshd of the primary hangs', 'freeze vm1 sshd'],
  ['Docker of the primary hangs', 'freeze vm1 dockerd'],
];

/** Plays each fault in the simulated cluster, as a console sees it over SSH. The result is deterministic. */
export function firstAnswers(): readonly FirstAnswer[] {
  return faults.map(([fault, ...steps]) => {
    const seconds = play(
      steps.map(step => `${faultAt} ${step}`),
      playedSeconds,
      overSsh,
    );
    const wrong = seconds.filter(each => contradicts({assessment: each, truth: each}));
    const right = Math.max(faultAt, (wrong.at(-1)?.second ?? 0) + 1);
    return {fault, seconds: right - faultAt, level: seconds[faultAt + 9]?.verdict.level ?? ''};
  });
}
