import {execFileSync} from 'node:child_process';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {archiveMountChecks, archiveMountScript} from '../../../source/bootstrap/checks/archive-mount-check.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';

const root = '/dev/sda1 / ext4 rw 0 0\n';
const nfs = (options = 'rw') => `nas:/export /mnt/nas nfs4 ${options} 0 0\n`;

type Host = {mounts?: string; fstab?: string; systemd?: string; inNode?: string; isNew?: boolean};

/** Runs the script with these tables in place of those of this machine. systemctl gives the same answer to each question. */
function checked({mounts = nfs(), fstab = '', systemd = '', inNode, isNew = true}: Host): string {
  const here = temporaryFolder();
  writeFileSync(join(here, 'mounts'), root + mounts);
  writeFileSync(join(here, 'fstab'), `# /mnt/nas nfs x-systemd.automount\n${root}${fstab}`);
  writeFileSync(join(here, 'systemctl'), `#!/bin/sh\necho '${systemd}'`, {mode: 0o755});
  const script = archiveMountScript.replaceAll('/proc/self', here).replaceAll('/etc', here);
  const folder = '/mnt/nas/orders';
  const env = {PATH: `${here}:${process.env.PATH}`};
  const printed = execFileSync('sh', ['-c', script, 'mounts', folder], {env, encoding: 'utf8'});
  const checks = archiveMountChecks({host: 'vm1', folder, container: 'pg_node1', printed, inNode}, isNew);
  return checks.map(({result, remedy}) => `${result} ${remedy}`).join();
}

const ordered = nfs('soft,_netdev,x-systemd.before=docker.service');

test.each<[string, Host, RegExp]>([
  ['was mounted by hand', {}, /^fail give \/mnt\/nas a line in \/etc\/fstab .*x-systemd.before=docker.service$/],
  ['is mounted at a boot, beside Docker', {fstab: nfs('soft,_netdev'), systemd: 'remote-fs.target'}, /^fail/],
  ['is the same, and in use already', {fstab: nfs('soft,_netdev'), isNew: false}, /^warn give/],
  ['is mounted before Docker', {fstab: ordered}, /^pass/],
  ['is not mounted at a boot', {fstab: ordered.replace('soft', 'noauto')}, /^fail/],
  ['has a unit that Docker waits for', {systemd: 'remote-fs.target docker.service'}, /^pass/],
  ['is mounted on demand', {mounts: `systemd-1 /mnt/nas autofs rw 0 0\n${nfs()}`}, /^pass/],
  ['is there in the container', {fstab: ordered, inNode: 'nas:/export/orders /mnt/nas/orders nfs4 rw 0 0'}, /^pass/],
  [
    'came after the container',
    {fstab: ordered, inNode: '/dev/sda1 /mnt/nas/orders ext4 rw 0 0'},
    /^warn .*restart pg_node1/,
  ],
  ['only has a name like a mount', {mounts: 'nas:/export /mnt/na nfs4 rw 0 0\n'}, /^$/],
])('the folder of an archive %s', (_, host, result) => expect(checked(host)).toMatch(result));
