import {execFileSync} from 'node:child_process';
import {mkdirSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {consumersScript, parseConsumers} from '../../../source/docker/machine/resource-consumers.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';

const id = 'ab'.repeat(32);

test('the script sums up processes, cgroups, peers and directories between its two samples', () => {
  const root = temporaryFolder();
  const write = (path: string, content: string | Buffer) => {
    mkdirSync(dirname(join(root, path)), {recursive: true});
    writeFileSync(join(root, path), content, {mode: 0o755});
  };
  const look = (folder: string, seconds: number) => {
    for (const [pid, name] of [
      [7, 'a) (b'],
      [8, 'postgres'],
      [9, 'postgres'],
    ]) {
      write(
        `${folder}/proc/${pid}/stat`,
        `${pid} (${name}) R 1 1 1 0 -1 0 0 0 0 0 ${500 + 30 * seconds} ${10 * seconds} 0 0 20 0 3 0 1\n`,
      );
      write(`${folder}/proc/${pid}/status`, 'Name:\tx\nRssAnon:\t    2048 kB\n');
      write(`${folder}/proc/${pid}/cgroup`, pid === 7 ? '0::/user.slice\n' : `0::/system.slice/docker-${id}.scope\n`);
    }
    write(
      `${folder}/groups/system.slice/cron.service/io.stat`,
      `8:0 rbytes=${1000 * seconds} wbytes=${5 + 9000 * seconds} rios=1\n`,
    );
    write(
      `${folder}/proc/net/tcp`,
      '  sl  local_address rem_address   st\n   0: 0100007F:1538 00000000:0000 0A 0\n  11: 0B00000A:1538 3200000A:9C40 01 0\n',
    );
  };
  look('now', 0);
  look('next', 1);
  write('bin/sleep', `#!/bin/sh\ncp -r '${root}/next/.' '${root}/now'\n`);
  write('my logs/app.log', Buffer.alloc(9 * 1024 ** 2, 1));
  const argv = ['-c', consumersScript, 'takers', `${root}/now/proc`, `${root}/now/groups`, root];
  const output = execFileSync('sh', argv, {env: {PATH: `${root}/bin:${process.env.PATH}`}, encoding: 'utf8'});
  const container = id.slice(0, 12);
  expect(parseConsumers(output)).toEqual([
    {resource: 'disk', name: 'cron.service', amount: 10_000},
    {resource: 'memory', name: 'postgres', amount: 4 * 1024 ** 2, container},
    {resource: 'memory', name: 'a) (b', amount: 2 * 1024 ** 2},
    {resource: 'ports', name: '10.0.0.50', amount: 1},
    {resource: 'processes', name: 'postgres', amount: 6, container},
    {resource: 'processes', name: 'a) (b', amount: 3},
    {resource: 'processor', name: 'postgres', amount: 0.8, container},
    {resource: 'processor', name: 'a) (b', amount: 0.4},
    {resource: 'space', name: `${root}/my logs`, amount: expect.closeTo(9 * 1024 ** 2, -6)},
  ]);
});

test('no output makes the parser throw', async () => {
  const line = fc
    .tuple(fc.constantFrom('ports', 'disk', ''), fc.nat(), fc.constantFrom('-', id.slice(0, 12)), fc.string())
    .map(words => words.join(' '));
  await fc.assert(
    fc.property(fc.array(line), lines => parseConsumers(lines.join('\n')).every(({amount}) => amount >= 0)),
  );
});
