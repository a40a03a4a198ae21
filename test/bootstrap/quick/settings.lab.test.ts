import {afterEach, beforeAll, describe, expect, test} from 'vitest';
import {watchAcknowledgements} from '../../lab/clients/acknowledgements.ts';
import {witness} from '../../lab/clients/witness.ts';
import {forgetNode} from '../../lab/cluster.ts';
import {movePrimary} from '../../lab/faults/move-primary.ts';
import {planOf} from '../../lab/lab.ts';
import {makeCluster} from '../../lab/program/bootstrap.ts';
import {initConfiguration} from '../../lab/program/config-init.ts';
import {setFailover} from '../../lab/program/failover.ts';
import {shapeOf} from '../../lab/shape.ts';
import {labOfShape} from '../../lab/shared-lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {
  breakNetwork,
  expectTimeouts,
  failsOver,
  keeperLogs,
  outlastsItsMonitor,
  pgaf,
  secondsAfter,
  startTimes,
} from './quick-lab.ts';

const minutes = 60_000;

describe('three nodes with `failover: quick`', () => {
  const lab = labOfShape('three');
  beforeAll(() => setFailover(lab(), 'quick'));
  afterEach(() => lab().restore());

  test('go back to standard, and to quick again, without a restart', async () => {
    const before = await startTimes(lab());
    const seen = await witness(lab(), async () => {
      await setFailover(lab(), 'standard');
      await expectTimeouts(lab(), 'standard');
      await setFailover(lab(), 'quick');
      await expectTimeouts(lab(), 'quick');
    });
    expect(seen).toMatchObject({touched: [], lostRows: 0});
    expect(await startTimes(lab())).toEqual(before);
    expect(await pgaf(lab(), 'bootstrap', '--yes')).toContain('Nothing to do');
  });

  test('are read back by `config init`', async () => {
    const {cluster} = await initConfiguration(lab(), {Environment: 'lab'});
    expect(cluster).toMatchObject({bootstrap: {failover: 'quick'}});
  });

  test(
    'pass their timeouts on to a node that joins and to a rebuilt monitor, even if the file does not name them',
    async () => {
      const plan = planOf(lab().name);
      await movePrimary(lab(), 'pg_node1');
      await setFailover(lab(), undefined);
      for (const node of shapeOf(plan).nodes.slice(1, 2)) await forgetNode(plan, node);
      await makeCluster(plan);
      await expectTimeouts(lab(), 'quick');
      await lab().exec('vm3', ['docker', 'rm', '--force', 'pg_monitor']);
      await lab().exec('vm3', ['docker', 'volume', 'rm', `${lab().name}_pg_monitor`]);
      await pgaf(lab(), 'rebuild-monitor', '--yes');
      await expectTimeouts(lab(), 'quick');
      await setFailover(lab(), 'quick');
    },
    10 * minutes,
  );

  failsOver(lab);
  outlastsItsMonitor(lab);

  test('stop a primary that has lost the monitor and both standbys, and start it again with the monitor (R19)', async () => {
    await movePrimary(lab(), 'pg_node1');
    const seen = await witness(lab(), async () => {
      await lab().fault('poweroff', 'vm3');
      await keeperLogs(lab(), 'We lost the monitor, but still have a standby');
      await breakNetwork(lab(), 'vm1');
      const watch = watchAcknowledgements(lab());
      await waitUntil(
        'the primary has outlasted a short break',
        minutes,
        () => watch.all.filter(({waited}) => waited).length > 50,
      );
      const began = performance.now();
      await lab().fault('poweroff', 'vm2');
      await keeperLogs(lab(), 'Transition complete: current state is now "demote_timeout"');
      await watch.stop();
      console.log(`R19: the primary stopped ${secondsAfter(began, watch.all.at(-1))} s after its last standby`);
      await Promise.all(['vm2', 'vm3'].map(host => lab().fault('poweron', host)));
    });
    expect(seen.lostRows).toBe(0);
  });
});
