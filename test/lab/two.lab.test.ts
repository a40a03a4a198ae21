import {afterEach, beforeAll, describe, expect, it} from 'vitest';
import {maintainsTwoNodes} from '../actions/two-nodes.ts';
import {ask, secondsAfter} from '../bootstrap/quick/quick-lab.ts';
import {survivesWatching} from '../monitor/two-nodes.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {addressOf} from '../serve/metrics/served-address.ts';
import {startServe} from '../serve/run-serve.ts';
import {isSafeWithPgaf} from './any-cluster.ts';
import {watchAcknowledgements} from './clients/acknowledgements.ts';
import {witness} from './clients/witness.ts';
import {isSettled} from './cluster.ts';
import {movePrimary} from './faults/move-primary.ts';
import {setFailover} from './program/failover.ts';
import {labOfShape} from './shared-lab.ts';
import {waitUntil} from './wait.ts';

// Two data nodes and a monitor on a machine of its own: upstream's standard set-up.
const lab = labOfShape('two');
const minutes = 60_000;

it('the shape two has two data nodes, and nothing beside the monitor on its machine', async () => {
  const rows = await lab().showState();
  expect(new Set(rows.map(({nodename}) => nodename))).toEqual(new Set(['pg_node1', 'pg_node2']));
  expect(isSettled(rows, 2)).toBe(true);
  const {stdout} = await lab().exec('vm3', ['docker', 'ps', '--all', '--format', '{{.Names}}']);
  expect(stdout.trim()).toBe('pg_monitor');
});

describe('maintenance with two data nodes', () => maintainsTwoNodes(lab));
describe('every action with two data nodes', () => isSafeWithPgaf(lab));
describe('the monitor of two data nodes', () => survivesWatching(lab));

describe('two nodes with `failover: quick`', () => {
  beforeAll(() => setFailover(lab(), 'quick'));
  afterEach(() => lab().restore());

  it('get a finding when somebody shortens a timeout manually, until a bootstrap repairs it', async () => {
    await ask(lab(), lab().monitor, "alter system set pgautofailover.primary_demote_timeout = '3s'");
    await ask(lab(), lab().monitor, 'select pg_reload_conf()');
    const serve = startServe(temporaryFolder(), lab().configFile, '--listen', '0');
    const address = new URL('/status', await addressOf(serve));
    const status = async () => (await fetch(address)).text();
    await waitUntil('the finding names the values of the nodes', minutes, async () =>
      (await status()).includes('wal_sender_timeout 8 s, network_partition_timeout 2 s'),
    );
    await setFailover(lab(), 'quick');
    await waitUntil('the finding is gone', minutes, async () => {
      const text = await status();
      return text.includes('"level":"healthy"') && !text.includes('unsafe-timeouts');
    });
  });

  it('continue without a lost standby, and do not promote it over the commits that it lacks', async () => {
    await movePrimary(lab(), 'pg_node1');
    const seen = await witness(lab(), async () => {
      const watch = watchAcknowledgements(lab());
      await lab().fault('partition', 'vm1', 'vm2');
      await lab().fault('partition', 'vm2', 'vm3');
      const began = performance.now();
      await lab().waitFor(nodes => nodes.some(node => node.current_group_state === 'wait_primary'), minutes);
      const resumed = await waitUntil('commits resume', minutes, () =>
        watch.all.find(({at, waited}) => waited && at > began + 1000),
      );
      console.log(`two nodes: commits waited ${secondsAfter(began, resumed)} s for the lost standby`);
      // The primary acknowledges alone now, and pg_autoctl never stops it in this state.
      await lab().fault('heal');
      await lab().fault('partition', 'vm1', 'vm2');
      await lab().fault('partition', 'vm1', 'vm3');
      await waitUntil('the primary is silent for longer than a failover takes', 2 * minutes, async () => {
        const silent =
          "select from pgautofailover.node where nodename = 'pg_node1' and reporttime < now() - interval '30 s'";
        return (await lab().monitorQuery(silent)).length > 0;
      });
      await watch.stop();
      expect(new Set(watch.all.map(({node}) => node))).toEqual(new Set(['pg_node1']));
      await lab().fault('heal');
    });
    expect(seen.lostRows).toBe(0);
  });
});
