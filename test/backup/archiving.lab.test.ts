import {chmodSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {parse, stringify} from 'yaml';
import {plainEnvironment, run, searchPath} from '../lab/command.ts';
import {type Lab, raiseLab} from '../lab/lab.ts';
import {removeLab} from '../lab/machines/remove.ts';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {consoleProgram, openConsole, temporaryFolder} from '../robot/driver/console-program.ts';

// Follows docs/archiving.md on three machines of its own. Every command, the image and the settings are those of the page.
const name = `archive-${process.pid}`;
const minutes = 60_000;
const page = readFileSync(fileURLToPath(new URL('../../docs/archiving.md', import.meta.url)), 'utf8');
let lab: Lab;
/** The user's working folder, with the configuration and the commands `pgaf` and `ssh`. */
let place = '';

closeRobotsAfterEach();
beforeAll(async () => {
  lab = await raiseLab({name, bare: true, owner: process.pid});
  place = join(lab.directory, 'person');
  mkdirSync(join(place, 'bin'), {recursive: true});
  const shared = join(lab.directory, 'archive');
  mkdirSync(shared);
  const key = {identityFile: join(lab.directory, 'id_ed25519'), knownHostsFile: join(lab.directory, 'known_hosts')};
  const hosts = lab.hosts().map(({address}, index) => ({
    ...{name: `db-${index + 1}`, address, user: 'oncall', ...key},
    node: {container: `pg_node${index + 1}`, port: 5432},
    ...(index === 2 ? {monitor: {container: 'pg_monitor', port: 6000}} : {}),
  }));
  writeCluster({
    name: 'orders',
    environment: 'lab',
    image: lab.image,
    hosts,
    bootstrap: {database: {name: 'orders', user: 'orders'}},
  });
  const entries = hosts.map(
    host =>
      `Host ${host.name}\n  HostName ${host.address}\n  User oncall\n  IdentityFile ${key.identityFile}\n  UserKnownHostsFile ${key.knownHostsFile}\n`,
  );
  writeFileSync(join(place, 'ssh_config'), entries.join(''));
  command('ssh', `exec /usr/bin/ssh -F '${place}/ssh_config' "$@"`);
  // The test cannot answer confirmations.
  const confirmed = 'case $1 in bootstrap | switchover) set -- --yes "$@" ;; esac';
  command('pgaf', `${confirmed}\nexec '${consoleProgram.node}' '${consoleProgram.bundle}' "$@"`);
  // Instead of the NFS server of the page: a folder that all machines of the lab see. Nothing is written into /mnt of this machine.
  const mount = 'mount -t tmpfs tmpfs /mnt && mkdir /mnt/archive && mount --bind "$1" /mnt/archive';
  for (const host of lab.hosts()) {
    const {exitCode, stderr} = await lab.exec(host.name, ['sh', '-c', mount, 'mount', shared]);
    expect([exitCode, stderr]).toEqual([0, '']);
  }
});
afterAll(() => removeLab(name));

function command(called: string, script: string): void {
  const file = join(place, 'bin', called);
  writeFileSync(file, `#!/bin/sh\n${script}\n`);
  chmodSync(file, 0o755);
}

function writeCluster(cluster: object): void {
  writeFileSync(join(place, 'pgaf.yaml'), stringify({clusters: [cluster]}));
}

/** The examples of a section of the page, in their order. */
function examples(section: string, language: string): readonly string[] {
  const [, text = ''] = new RegExp(`^## ${section}\\n(.*?)(?=^## |$(?![\\s\\S]))`, 'ms').exec(page) ?? [];
  const found = [...text.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms'))];
  if (found.length === 0) throw new Error(`the page has no example in ${language} under "${section}"`);
  return found.map(([, example = '']) => example);
}

/** Runs the commands in the user's folder, and returns their output. */
async function type(commands: string): Promise<string> {
  const findPrimary = examples('Turn archiving on', 'sh').find(each => each.startsWith('primary()')) ?? '';
  const env = {...plainEnvironment, HOME: place, PATH: `${place}/bin:${searchPath}`};
  const script = `cd "$HOME"\n${findPrimary}\n${commands}`;
  const {exitCode, stdout, stderr} = await run(['sh', '-eu', '-c', script], {env, timeout: 10 * minutes});
  if (exitCode !== 0) throw new Error(`${commands}\nended with ${exitCode}: ${stdout}\n${stderr}`);
  return stdout.trim();
}

function query(sql: string): Promise<string> {
  return type(`pgaf exec "$(primary)" -- psql -d orders -XqAtc "${sql}"`);
}

test(
  'the data of a moment after a failover comes back in a new cluster, and the application keeps its password',
  async () => {
    await type('pgaf bootstrap');
    const [dockerfile = ''] = examples('An image with pgBackRest', 'dockerfile');
    writeFileSync(join(place, 'Dockerfile'), dockerfile);
    await type(examples('An image with pgBackRest', 'sh').join('\n'));
    const [settings = ''] = examples('Turn archiving on', 'yaml');
    const {bootstrap, ...others} = parse(settings);
    const {clusters} = parse(readFileSync(join(place, 'pgaf.yaml'), 'utf8'));
    writeCluster({...clusters[0], ...others, bootstrap: {...clusters[0].bootstrap, ...bootstrap}});
    const turnOn = examples('Turn archiving on', 'sh');
    await type(turnOn.slice(0, -1).join('\n'));
    const robot = openConsole({
      configuration: join(place, 'pgaf.yaml'),
      home: temporaryFolder(),
      columns: 200,
      rows: 50,
    });
    await robot.waitFor(/the archive has no backup[\s\S]*--stanza=orders\S* stanza-create/, 2 * minutes);
    expect(await type('ssh db-1 ls -A /mnt/archive')).toBe('');
    await type(turnOn.slice(-1).join('\n'));
    await robot.waitFor('ago by pgBackRest', 3 * minutes);
    expect(robot.screen()).not.toContain('has no backup');
    await robot.close();

    await query("create table sold (what text); insert into sold values ('before')");
    await type('pgaf switchover');
    await query("insert into sold values ('after')");
    const moment = await query('select now()');
    await query('drop table sold');
    const check = await type(examples('See whether archiving works', 'sh').join('\n'));
    expect(check).toMatch(/full backup: /);
    expect(check).toMatch(/last_archived_wal +\| 0000000[2-9]/);

    // An ordinary account has the files in its home folder.
    const password = 'ssh db-1 grep PGPASSWORD pgaf/orders/application.env';
    const before = await type(password);
    const restore = examples('Restore the data of a moment', 'sh').join('\n');
    expect(restore).toContain("--target='2026-12-20 10:41:00+00'");
    expect(await type(restore.replace('2026-12-20 10:41:00+00', moment))).toMatch(/ sold +\| table /);
    expect(await query("select to_regclass('sold') is null")).toBe('t');
    const teardown = await type('pgaf teardown orders --plan 2>&1');
    expect(teardown).toContain('the last backup stays');
    expect(teardown).toContain('the archive orders of pgBackRest stays');
    await type(`{ ${examples('Replace the cluster with the restored data', 'sh').join('} || exit\n{ ')}} || exit`);
    expect(await query('select what from sold')).toBe('before\nafter');
    expect(await type(password)).toBe(before);
    expect(await type(password.replace('db-1', 'db-3'))).toBe(before);
    const login = 'ssh db-2 docker exec --env-file pgaf/orders/application.env pg_node2 psql -XAtc "\'select user\'"';
    expect(await type(login)).toBe('orders');

    // The password changes alone, to one that the user brings, and stays when the others change.
    const changed = await type("echo 'Sup3r:secret@1' | pgaf change-application-password - 2>&1");
    expect(changed.replaceAll(/\s+/g, ' ')).toContain('Give the application the new one now');
    expect(changed).not.toContain('Sup3r');
    await type('pgaf change-passwords --keep-password');
    expect(await type(password)).toBe('PGPASSWORD=Sup3r:secret@1');
    expect(await type(login)).toBe('orders');
    expect(await type('pgaf bootstrap --plan')).toContain('is as the configuration describes it');
  },
  30 * minutes,
);
