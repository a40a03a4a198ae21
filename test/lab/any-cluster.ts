import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, afterEach, beforeEach, expect, it} from 'vitest';
import {ended, runPgaf, spawnPgaf} from '../commands/run-pgaf.ts';
import {primaryOf, witness} from './clients/witness.ts';
import {isSettled, type NodeState} from './cluster.ts';
import {expectToSettle} from './expect-to-settle.ts';
import {beginElection} from './faults/begin-election.ts';
import type {Lab, LabServer} from './lab.ts';

const minutes = 60_000;
/** A rebuild may have to recreate a node. */
const patience = 15 * minutes;

/** The tests that a lab of any shape must pass without pgaf. */
export function behavesAsLab(lab: () => Lab): void {
  it(
    'loses no row in a switchover, for which docker touches no container',
    async () => {
      const before = await primaryOf(lab());
      const testimony = await witness(lab(), async () => {
        await beginElection(lab());
        const isPromoted = (row: NodeState) =>
          row.current_group_state === 'primary' && lab().nodeOf(row)?.name !== before.name;
        await lab().waitFor(rows => isSettled(rows, lab().nodes.length) && rows.some(isPromoted), 3 * minutes);
      });
      expect(testimony).toEqual({touched: [], events: [], lostRows: 0});
      expect(await primaryOf(lab())).not.toEqual(before);
    },
    patience,
  );

  it(
    'can be rebuilt after the power of the primary was cut',
    async () => {
      const {host: dark} = await primaryOf(lab());
      await lab().fault('poweroff', dark);
      // If the monitor has lost power too, nothing notices the failure.
      if (lab().monitor.host !== dark)
        await lab().waitFor(
          rows => rows.some(row => lab().nodeOf(row)?.host === dark && row.health === 0),
          2 * minutes,
        );
      // A cluster without pgaf's start script does not repair an old primary.
      expect(isSettled(await lab().rebuild(), lab().nodes.length)).toBe(true);
    },
    patience,
  );
}

/** Every connection of the lab's configuration works, and pgaf shows what pg_autoctl does. */
export function isKnownToPgaf(lab: () => Lab): void {
  it('config check finds nothing wrong, and the nodes are those that pg_autoctl shows', async () => {
    const pgaf = (...words: readonly string[]) => runPgaf('--config', lab().configFile, ...words);
    expect(await pgaf('config', 'check')).toMatchObject({exitCode: 0});
    const {stdout} = await pgaf('status', '--json');
    const {nodes, monitor} = JSON.parse(stdout);
    expect(monitor).toMatchObject({reachable: true, container: lab().monitor.container});
    const shown = (await lab().showState()).map(row => ({
      ...{id: row.node_id, name: row.nodename, reportedState: row.current_group_state},
      ...{assignedState: row.assigned_group_state, container: lab().nodeOf(row)?.container, timeline: row.reported_tli},
    }));
    const byId = (one: {id: number}, other: {id: number}) => one.id - other.id;
    expect(nodes.toSorted(byId)).toMatchObject(shown.toSorted(byId));
  });
}

/**
 * Runs every action while an application writes. No acknowledged row may be lost, and Docker's events must
 * show that only the named node's container was touched.
 */
export function isSafeWithPgaf(lab: () => Lab): void {
  const home = mkdtempSync(join(tmpdir(), 'pgaf-any-cluster-'));
  let primary: LabServer;
  let standby: LabServer;

  beforeEach(async () => {
    [primary, standby] = [await nodeIn(lab(), 'primary'), await nodeIn(lab(), 'secondary')];
  });

  afterEach(() => expectToSettle(lab()), patience);
  afterAll(() => rmSync(home, {recursive: true, force: true}));

  it(
    'actions on nodes touch no container',
    async () => {
      const testimony = await witness(lab(), async () => {
        await done('maintenance', 'on', at(standby));
        await done('maintenance', 'off', at(standby));
        await done('restart', at(standby));
        await done('reload', at(standby));
        await done('set', at(standby), 'priority', '60');
        await done('set', at(standby), 'priority', '50');
        await done('promote', at(standby));
        await done('switchover', '--to', at(primary));
      });
      expect(testimony).toMatchObject({touched: [], lostRows: 0});
      expect(await nodeIn(lab(), 'primary')).toEqual(primary);
    },
    patience,
  );

  it(
    'actions on a container touch only that of the node that was named',
    async () => {
      const testimony = await witness(lab(), async () => {
        // The only standby is stopped from maintenance: otherwise commits would wait for it.
        const isOnly = lab().nodes.length === 2;
        if (isOnly) await done('maintenance', 'on', at(standby));
        await done('container', 'restart', at(standby));
        await done('container', 'stop', at(standby));
        await done('container', 'start', at(standby));
        if (isOnly) await done('maintenance', 'off', at(standby));
        // Without the only standby nothing can take over, so pgaf stops it only with --force.
        const force = isOnly ? ['--force'] : [];
        await done('drop', at(standby), ...force);
        await done('rejoin', at(standby));
        await done('reclone', at(standby), ...force);
      });
      expect(testimony).toMatchObject({touched: [placeOf(standby)], lostRows: 0});
      expect(await nodeIn(lab(), 'primary')).toEqual(primary);
    },
    patience,
  );

  it(
    'settings, a failover, a planned outage and a restart of the monitor touch no container of a node',
    async () => {
      const testimony = await witness(lab(), async () => {
        // Two nodes have no standby to spare. Three have one, while only one has to acknowledge commits.
        const hasSpare = lab().nodes.length > 2;
        if (hasSpare) await done('set', 'sync-standbys', '0');
        await done('set', at(standby), 'quorum', 'off');
        await done('set', at(standby), 'quorum', 'on');
        if (hasSpare) {
          await done('set', 'sync-standbys', '1');
          await done('outage', 'begin', at(standby));
          await done('outage', 'end', at(standby));
        }
        await done('failover');
        await done('container', 'restart', at(lab().monitor));
        await done('container', 'stop', at(lab().monitor));
        await done('container', 'start', at(lab().monitor));
      });
      expect(testimony).toMatchObject({touched: [placeOf(lab().monitor)], lostRows: 0});
    },
    patience,
  );

  it(
    'a rolling restart, a cold stop and a cold start lose no row',
    async () => {
      const {lostRows} = await witness(lab(), async () => {
        await done('rolling-restart');
        await done('cold', 'stop');
        await done('cold', 'start');
      });
      expect(lostRows).toBe(0);
    },
    patience,
  );

  /** HOST/CONTAINER of a node. */
  function placeOf({host, container}: LabServer): string {
    return `${host}/${container}`;
  }

  /** A name for a node that works whatever the monitor calls it, also while the node is dropped. */
  function at({host, container}: LabServer): string {
    return `${container}@${host}`;
  }

  async function done(...words: readonly string[]): Promise<void> {
    const run = await pgaf([...words, '--yes', '--json']);
    expect(run.exitCode, `${words.join(' ')}: ${run.stderr}`).toBe(0);
  }

  function pgaf(words: readonly string[]) {
    return ended(spawnPgaf(home, ...words, '--config', lab().configFile));
  }
}

/** The node that the monitor reports in this state. */
export async function nodeIn(lab: Lab, state: string): Promise<LabServer> {
  const inState = (row: NodeState) => row.current_group_state === state;
  const row = (await lab.waitFor(rows => rows.some(inState), minutes)).find(inState);
  const node = row && lab.nodeOf(row);
  if (node === undefined) throw new Error(`no node of the lab is a ${state}`);
  return node;
}
