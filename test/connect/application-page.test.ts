import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';
import {applicationFile} from '../../source/bootstrap/files/application.ts';
import {orders} from '../bootstrap/fixtures.ts';

test('a shell can source application.env', () => {
  const text = applicationFile(orders, {name: 'shop', user: 'shopper', from: []}, 'secretSecretSecret');
  const values = execFileSync('sh', ['-c', 'set -a; eval "$1"; env', 'sh', text], {encoding: 'utf8', env: {}}).split(
    '\n',
  );
  const written = text.split('\n').filter(line => /^\w+=/.test(line));
  expect(written.length).toBeGreaterThan(9);
  expect(values).toEqual(expect.arrayContaining(written));
});
