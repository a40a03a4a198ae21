import {expect, onTestFinished, test} from 'vitest';
import {startScript} from '../../source/bootstrap/files/start-script.ts';
import {startScriptPath} from '../../source/cluster/readings/containers/start-script-revision.ts';
import {startMirror} from '../lab/machines/own-mirror.ts';
import {upgradeLab} from '../upgrade/upgrade-lab.ts';

test('`update` activates the start script in a cluster of a released pgaf, although no package is new', async () => {
  const {lab, pgaf, done, writer, lostRows, down} = await upgradeLab({
    rows: 10,
    createdBy: 'c0a15398',
    hostsWithNewImage: [],
  });
  onTestFinished(down, 300_000);
  const withNewScript = async () => {
    const servers = [lab.monitor, ...lab.nodes];
    const read = await Promise.all(
      servers.map(({host, container}) => lab.dockerExec(host, container, ['cat', startScriptPath])),
    );
    return read.filter(({stdout}) => stdout === startScript).length;
  };
  expect(await withNewScript()).toBe(0);
  expect((await pgaf('status', '--json')).stdout).toContain('old-start-script');
  await startMirror(lab);
  await done('update', '--yes');
  await writer.untilItWrites();
  expect([await withNewScript(), await lostRows()]).toEqual([4, []]);
  expect((await pgaf('status', '--json')).stdout).not.toContain('old-start-script');
}, 2_400_000);
