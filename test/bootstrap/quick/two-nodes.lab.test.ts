import {afterEach, beforeAll, describe, expect, test} from 'vitest';
import {watchAcknowledgements} from '../../lab/clients/acknowledgements.ts';
import {witness} from '../../lab/clients/witness.ts';
import {movePrimary} from '../../lab/faults/move-primary.ts';
import {setFailover} from '../../lab/program/failover.ts';
import {labOfShape} from '../../lab/shared-lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';
import {addressOf} from '../../serve/metrics/served-address.ts';
import {startServe} from '../../serve/run-serve.ts';
import {ask, failsOver, outlastsItsMonitor, secondsAfter} from './quick-lab.ts';

const minutes = 60_000;

describe('two nodes with `failover: quick`', () => {
  const lab = labOfShape('two');
  beforeAll(() => setFailover(lab(), 'quick'));
  afterEach(() => lab().restore());

  test('get a finding when somebody shortens a timeout by hand, until a bootstrap repairs it', async () => {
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

  failsOver(lab, 3);
  outlastsItsMonitor(lab);

  test('continue without a lost standby, and do not promote it over the commits that it lacks', async () => {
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
