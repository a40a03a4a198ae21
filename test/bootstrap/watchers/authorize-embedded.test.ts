import {spawnSync} from 'node:child_process';
import {lstatSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {authorizedLine, authorizeScript} from '../../../source/bootstrap/watchers/watcher-files.ts';
import {keyMark} from '../../../source/config/watchers-key.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';

const cluster = {name: 'orders'};
const lineOf = (key: string) => authorizedLine(cluster, `ssh-ed25519 ${key} comment\n`, ['10.0.0.11', '10.0.0.12']);

test('the key of the watchers replaces only their own line, also in a linked file without a last line feed', () => {
  const HOME = temporaryFolder();
  const [real, link] = [join(HOME, 'keys'), join(HOME, '.ssh/authorized_keys')];
  const others = 'ssh-ed25519 MINE me@laptop\nssh-ed25519 THEIRS pgaf-watchers:orders2';
  mkdirSync(join(HOME, '.ssh'));
  writeFileSync(real, others);
  symlinkSync(real, link);
  const authorize = (line: string) => {
    const ran = spawnSync('sh', ['-c', authorizeScript, 'authorize', keyMark(cluster), line], {
      env: {HOME, PATH: process.env.PATH},
    });
    expect(ran.status).toBe(0);
    return readFileSync(link, 'utf8');
  };
  authorize(lineOf('OLD'));
  expect(authorize(lineOf('NEW'))).toBe(
    `${others}\nfrom="10.0.0.11,10.0.0.12,127.0.0.1,::1",restrict,port-forwarding,pty ssh-ed25519 NEW pgaf-watchers:orders\n`,
  );
  expect(authorize('')).toBe(`${others}\n`);
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(readdirSync(HOME).sort()).toEqual(['.ssh', 'keys']);
});
