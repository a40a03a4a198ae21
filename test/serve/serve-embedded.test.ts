import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {levelOfLine} from '../../source/triage/recording/recording.ts';
import {recordedSince, recordingFolder} from '../../source/triage/recording/recording-files.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {manyClusters} from '../simulator/many-clusters.ts';
import {startServe} from './run-serve.ts';

test('serve watches and records every cluster, and SIGHUP replaces the configuration unless it is wrong', async () => {
  const home = temporaryFolder();
  const {config, play} = await manyClusters(2);
  const serve = startServe(home, config);
  await serve.says('c01: healthy');
  await serve.says('c02: healthy');
  const text = readFileSync(config, 'utf8');
  writeFileSync(config, `${text}colour: red\n`);
  serve.hangUp();
  await serve.says(/the old configuration stays in use: .*colour/);
  play('2:kill pg_node3');
  await serve.says('c02: degraded');
  writeFileSync(config, text.replace('name: c02', 'name: billing'));
  serve.hangUp();
  await serve.says('billing: degraded');

  expect(await serve.stop()).toMatchObject({exitCode: 0, stderr: ''});
  // The unchanged cluster has kept its watch.
  expect(serve.output().match(/c01: healthy/g)).toHaveLength(1);
  const recorded = recordedSince(recordingFolder(join(home, '.local/state/pgaf'), 'c02'), 0);
  expect(recorded.map(levelOfLine)).toEqual(expect.arrayContaining(['healthy', 'degraded']));
});
