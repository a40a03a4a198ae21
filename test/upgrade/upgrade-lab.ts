import assert from 'node:assert/strict';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout} from 'node:timers/promises';
import pg from 'pg';
import {parseDocument} from 'yaml';
import {bareLab, killed, says} from '../bootstrap/bare-lab.ts';
import {ended, spawnPgaf} from '../commands/run-pgaf.ts';
import {must, plainEnvironment} from '../lab/command.ts';
import type {Lab} from '../lab/lab.ts';
import {loadImage} from '../lab/load-image.ts';
import {prepareImage, savedImage} from '../lab/machines/image.ts';
import {released} from '../lab/program/released.ts';
import {waitUntil} from '../lab/wait.ts';
import {customers, customersChecksum} from './customers.ts';

export type UpgradeLab = Awaited<ReturnType<typeof upgradeLab>>;

const minutes = 60_000;
const settings = {
  database: {name: 'shop', user: 'shop'},
  router: {},
  failover: 'quick',
  locale: 'en_US.UTF-8',
  parameters: {work_mem: '8MB'},
};

/** Gives one host the image of 17, because no lab machine could build it. */
export async function loadNewImage(lab: Lab, host: string): Promise<void> {
  const image = await savedImage(await prepareImage('trixie', () => undefined), 'pgaf-postgres:17');
  await loadImage(lab, image, [host]);
}

/** A cluster of PostgreSQL 15 with routers and an application. */
export async function upgradeLab({
  rows,
  createdBy,
  hasArchive,
  extensions,
  // The upgrade of a released cluster also copies the image. That takes a minute.
  hostsWithNewImage = createdBy === undefined ? ['vm1', 'vm2', 'vm3'] : ['vm1'],
}: {
  rows: number;
  createdBy?: string;
  hasArchive?: boolean;
  extensions?: readonly string[];
  hostsWithNewImage?: readonly string[];
}) {
  const bare = await bareLab({...settings, ...(extensions && {extensions})});
  const {lab} = bare;
  const home = join(lab.directory, `upgrade-${process.pid}`);
  await must(['mkdir', home]);
  // The upgrade writes to this file.
  const file = join(home, 'pgaf.yaml');
  const document = parseDocument(readFileSync(bare.configFile, 'utf8'));
  if (hasArchive) {
    // All machines see this folder.
    await must(['mkdir', join(home, 'archive')]);
    document.setIn(['clusters', 0, 'backup'], {archive: {folder: join(home, 'archive')}});
  }
  writeFileSync(file, document.toString());
  const start = (...argv: string[]) => spawnPgaf(home, '--config', file, ...argv);
  const pgaf = (...argv: string[]) => ended(start(...argv));
  /** Returns what a command has printed. Throws unless it is done. */
  async function done(...argv: string[]): Promise<string> {
    const {exitCode, stdout, stderr} = await pgaf(...argv);
    assert.equal(exitCode, 0, stderr);
    return stdout + stderr;
  }
  await Promise.all(hostsWithNewImage.map(host => loadNewImage(lab, host)));
  if (createdBy !== undefined)
    await must([...(await released(createdBy)), 'bootstrap', '--yes', '--config', file], {
      env: {...plainEnvironment, HOME: home},
      timeout: 20 * minutes,
    });
  await done('apply', '--yes');
  /** The nodes themselves say it, because the monitor may be lost, or on another host. */
  const primary = () =>
    waitUntil('one node is the primary', 5 * minutes, async () => {
      const psql = ['psql', '-XAtq', '-d', 'postgres', '-c', 'select pg_is_in_recovery()'];
      const running = lab.nodes.filter(node => lab.hosts().some(({name, pid}) => name === node.host && pid));
      const answers = await Promise.all(running.map(({host, container}) => lab.dockerExec(host, container, psql)));
      const [only, ...others] = running.filter((_, index) => answers[index]?.stdout === 'f\n');
      return others.length === 0 ? only : undefined;
    });
  /** Kills pgaf in the step with this title. `says` fails if the run ends without it. */
  async function killAt(step: string, ...words: string[]): Promise<void> {
    const program = start('upgrade', ...words, '--yes');
    let printed = '';
    program.stderr?.on('data', chunk => (printed += chunk));
    // The reason is at the end, and a log may cut a long message.
    await says(program, step).catch(error => Promise.reject(new Error(printed.slice(-900), {cause: error})));
    await killed(program);
  }
  async function sql(statements: string, database = 'shop'): Promise<string> {
    const {host, container} = await primary();
    const psql = ['psql', '-XAtq', '-d', database, '-c', statements];
    const {exitCode, stdout, stderr} = await lab.dockerExec(host, container, psql, {timeout: 30 * minutes});
    assert.equal(exitCode, 0, stderr);
    return stdout.trim();
  }
  await sql(`${customers(rows, 'shop')} create table sold (id int primary key);`);
  const {password} = JSON.parse((await pgaf('connect', '--json', '--show-password')).stdout);
  const writer = writeThrough(
    lab.hosts().map(({address}) => address),
    password,
  );
  await writer.untilItWrites();
  return {
    ...{lab, home, file, start, pgaf, done, killAt, primary, sql, writer},
    settled: bare.settled,
    major: async () => (await sql('show server_version')).split('.')[0],
    checksum: () => sql(customersChecksum),
    /** The rows that were acknowledged, and that the primary lacks. */
    async lostRows(): Promise<readonly number[]> {
      const acknowledged = [...writer.acknowledged];
      const stored = new Set((await sql('select id from sold')).split('\n').map(Number));
      return acknowledged.filter(id => !stored.has(id));
    },
    async down() {
      await writer.stop();
      await bare.down();
    },
  };
}

/** Inserts ten rows a second through the routers. After an error it connects to the next router. */
function writeThrough(addresses: readonly string[], password: string) {
  const acknowledged: number[] = [];
  let [isOver, id, last, longest] = [false, 0, performance.now(), 0];
  async function session(host: string | undefined): Promise<void> {
    const deadlines = {connectionTimeoutMillis: 5000, query_timeout: 5000};
    const client = new pg.Client({
      host,
      port: 5000,
      user: 'shop',
      database: 'shop',
      password,
      ssl: {rejectUnauthorized: false},
      ...deadlines,
    });
    try {
      await client.on('error', () => undefined).connect();
      while (!isOver) {
        await client.query('insert into sold values ($1)', [++id]);
        acknowledged.push(id);
        [longest, last] = [Math.max(longest, performance.now() - last), performance.now()];
        await setTimeout(100);
      }
    } finally {
      client.end().catch(() => undefined);
    }
  }
  const writing = (async () => {
    for (let turn = 0; !isOver; turn++) await session(addresses[turn % addresses.length]).catch(() => setTimeout(100));
  })();
  return {
    acknowledged,
    async untilItWrites() {
      const before = acknowledged.length;
      await waitUntil('the application writes', 5 * minutes, () => acknowledged.length > before + 3);
    },
    /** The longest time without a commit since the last call, in seconds. */
    takeLongest(): number {
      const seconds = Math.round(longest / 100) / 10;
      longest = 0;
      return seconds;
    },
    async stop() {
      isOver = true;
      await writing;
    },
  };
}
