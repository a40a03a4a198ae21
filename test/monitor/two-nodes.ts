import {afterEach, expect, test} from 'vitest';
import {ended, startPgaf} from '../commands/run-pgaf.ts';
import {isSettled, type NodeState} from '../lab/cluster.ts';
import {endedBySignal} from '../lab/ended-by-signal.ts';
import {expectToSettle} from '../lab/expect-to-settle.ts';
import {beginElection} from '../lab/faults/begin-election.ts';
import type {Lab} from '../lab/lab.ts';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {openConsole, temporaryFolder} from '../robot/driver/console-program.ts';
import {until} from '../ssh/until.ts';

const patience = 200_000;

type Change = [name: string, begin: (primary: string) => Promise<void>, end: (primary: string) => Promise<void>];

/** The monitor is easiest to crash with a group of two. Only its PostgreSQL log shows whether a signal ended a backend. */
export function survivesWatching(lab: () => Lab): void {
  closeRobotsAfterEach();
  afterEach(() => expectToSettle(lab()));

  const maintenance: Change = [
    'the maintenance of the primary',
    primary => begin(hostOf(primary), primary, ['pg_autoctl', 'enable', 'maintenance', '--allow-failover']),
    primary => begin(hostOf(primary), primary, ['pg_autoctl', 'disable', 'maintenance']),
  ];

  const loss: Change = [
    'the loss of the primary',
    primary => lab().fault('kill', primary),
    primary => lab().fault('start', primary),
  ];

  test.each<Change>([['a switchover', () => beginElection(lab()), () => Promise.resolve()], loss, maintenance])(
    'watched through %s, no backend of the monitor ends by a signal',
    {timeout: 4 * patience},
    async (_title, change, end) => {
      const before = await endedBySignal(lab());
      const primary = primaryOf(await lab().waitFor(nodes => isSettled(nodes, 2), patience));
      const robot = openConsole({configuration: lab().configFile, home: temporaryFolder()});
      const status = startPgaf('status', '--watch', '--json', '--config', lab().configFile);
      const documents = ended(status);
      let printed = '';
      status.stdout?.on('data', chunk => {
        printed += String(chunk);
      });
      const statusNames = (name: string) => until(() => printed.includes(`"primary":"${name}"`), patience);
      try {
        await statusNames(primary);
        await robot.waitFor(new RegExp(`primary ${primary} `), patience);
        await change(primary);
        const other = primary === 'pg_node1' ? 'pg_node2' : 'pg_node1';
        await lab().waitFor(nodes => nodes.some(node => node.nodename === other && takesWrites(node)), patience);
        await robot.waitFor(new RegExp(`primary ${other} `), patience);
        await statusNames(other);
        await end(primary);
        await lab().waitFor(nodes => isSettled(nodes, 2), patience);
      } finally {
        status.kill('SIGINT');
      }
      await documents;
      expect(await endedBySignal(lab())).toEqual(before);
    },
  );

  /** pg_autoctl stops waiting after a minute while the change continues, so the progress is read from the monitor. */
  async function begin(host: string, container: string, argv: readonly string[]): Promise<void> {
    await lab().dockerExec(host, container, argv, {timeout: patience});
  }
}

function takesWrites({current_group_state: state, assigned_group_state: goal}: NodeState): boolean {
  return state === goal && (state === 'primary' || state === 'wait_primary');
}

function primaryOf(nodes: readonly NodeState[]): string {
  const found = nodes.find(node => node.current_group_state === 'primary');
  if (found === undefined) throw new Error('there is no primary');
  return found.nodename;
}

function hostOf(node: string): string {
  return node.replace('pg_node', 'vm');
}
