import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {defaultImage} from '../../source/config/configuration.ts';
import {must, plainEnvironment} from '../lab/command.ts';
import {released} from '../lab/program/released.ts';
import {type BareLab, bareLab} from './bare-lab.ts';

const minutes = 60_000;
const folder = mkdtempSync(join(tmpdir(), 'pgaf-released-'));
let bare: BareLab;

beforeAll(async () => {
  bare = await bareLab({database: {name: 'shop', user: 'shop'}}, {image: undefined});
  // The released versions know only this name.
  for (const {name} of bare.lab.hosts()) await bare.lab.exec(name, ['docker', 'tag', bare.lab.image, defaultImage]);
}, 20 * minutes);
afterAll(async () => {
  rmSync(folder, {recursive: true, force: true});
  await bare.down();
});

async function createWith(commit: string): Promise<void> {
  await bare.strip();
  await must([...(await released(commit)), 'bootstrap', '--yes', '--config', bare.configFile], {
    env: {...plainEnvironment, HOME: folder},
    timeout: 20 * minutes,
  });
}

const onEach = (words: (server: {container: string; port: number}) => readonly string[]) =>
  Promise.all(
    [...bare.lab.nodes, bare.lab.monitor].map(async server => {
      const {stdout, stderr} = await bare.lab.exec(server.host, ['docker', ...words(server)]);
      return `${stdout}${stderr}`.trim();
    }),
  );
const inspected = (format: string) => onEach(({container}) => ['inspect', '--format', format, container]);
const byLoopback = () =>
  onEach(({container, port}) => [
    'exec',
    container,
    'psql',
    '-wAt',
    '-h',
    '127.0.0.1',
    '-p',
    String(port),
    '-d',
    'postgres',
    '-c',
    'select 1',
  ]);

/** Runs a statement as the application, in a separate container that no bootstrap recreates. */
function query(sql: string) {
  const psql = ['psql', '-XqAt', '-c', sql];
  return bare.lab.exec('vm1', [
    'docker',
    'run',
    '--rm',
    '--network',
    'host',
    '--env-file',
    '/opt/pgaf/application.env',
    bare.lab.image,
    ...psql,
  ]);
}

test.each(['b19d5d4', 'eb9a361'])(
  'a cluster of %s is stopped only by --rolling, which repairs /dev/shm and the loopback without losing a row',
  async commit => {
    await createWith(commit);
    await query('create table sold (id int primary key)');
    const lives = await inspected('{{.ID}} {{.State.StartedAt}}');

    const plain = await bare.run('bootstrap', '--yes');
    expect(plain, plain.stderr).toMatchObject({
      exitCode: 0,
      stderr: expect.stringMatching(/Still to do:[\s\S]*new container[\s\S]*on loopback/),
    });
    expect(await inspected('{{.ID}} {{.State.StartedAt}}')).toEqual(lives);
    expect(await byLoopback()).toEqual(['1', '1', '1', '1']);

    const acknowledged: number[] = [];
    let isOver = false;
    const writing = (async () => {
      for (let id = 1; !isOver; id++)
        if ((await query(`insert into sold values (${id})`)).exitCode === 0) acknowledged.push(id);
    })();
    const rolling = await bare.run('bootstrap', '--rolling', '--yes').finally(() => {
      isOver = true;
    });
    await writing;
    expect(rolling, rolling.stderr).toMatchObject({exitCode: 0});
    expect(acknowledged.length).toBeGreaterThan(0);
    expect((await query(`select count(*) from sold where id in (${acknowledged})`)).stdout.trim()).toBe(
      String(acknowledged.length),
    );
    for (const size of await inspected('{{.HostConfig.ShmSize}}')) expect(Number(size)).toBeGreaterThan(64 * 1024 ** 2);
    for (const answer of await byLoopback()) expect(answer).toContain('no password supplied');
    expect((await bare.run('bootstrap', '--plan')).stdout).toContain('Nothing to do');
  },
  40 * minutes,
);

test(
  'a second bootstrap on a cluster of 8c8bde06 stops no container and no PostgreSQL',
  async () => {
    await createWith('8c8bde06');
    const startedAt = ['psql', '-XAt', '-d', 'postgres', '-c', 'select pg_postmaster_start_time()'];
    const lives = async () => [
      await inspected('{{.ID}} {{.State.StartedAt}}'),
      await Promise.all(
        bare.lab.nodes.map(async node => (await bare.lab.dockerExec(node.host, node.container, startedAt)).stdout),
      ),
    ];
    const before = await lives();
    expect(before[1]).toEqual(bare.lab.nodes.map(() => expect.stringMatching(/^\d{4}-/)));
    const again = await bare.run('bootstrap', '--yes');
    expect(again, again.stderr).toMatchObject({exitCode: 0});
    expect(await lives()).toEqual(before);
  },
  20 * minutes,
);
