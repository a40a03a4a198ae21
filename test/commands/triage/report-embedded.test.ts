import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gunzipSync} from 'node:zlib';
import {afterAll, beforeAll, expect, test} from 'vitest';
import type {CommandIo} from '../../../source/commands/io/command-io.ts';
import {type ReportOptions, report} from '../../../source/commands/triage/report.ts';
import {openPlantedCluster, type PlantedCluster} from '../planted-cluster.ts';

let cluster: PlantedCluster;
let folder: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'pgaf-report-'));
  cluster = await openPlantedCluster();
});

afterAll(async () => {
  await cluster.close();
  rmSync(folder, {recursive: true, force: true});
});

const never = async () => undefined;

/** Writes a report. Returns its files as one text, and the command's output. */
async function write(name: string, more: Partial<ReportOptions> = {}) {
  const printed: Record<'stdout' | 'stderr', string[]> = {stdout: [], stderr: []};
  const io: CommandIo = {
    stdout: text => void printed.stdout.push(text),
    stderr: text => void printed.stderr.push(text),
    ask: {passphrase: never, password: never, keyboardInteractive: never, trustHostKey: never},
    signal: new AbortController().signal,
    sleep: never,
  };
  const output = join(folder, `${name}.tar.gz`);
  const {full = true} = more;
  const options = {readOnly: true, timeout: 15, seconds: 3600, output, redact: true, ...more, full};
  const {status} = await report(cluster.configuration, options, io);
  expect(status).toBe(0);
  const text = full ? gunzipSync(readFileSync(output)).toString() : printed.stdout.join('');
  return {stderr: printed.stderr.join(''), text, left: cluster.secrets.filter(secret => text.includes(secret))};
}

test('no planted secret is in a report, neither in the text nor in the archive', async () => {
  const archive = await write('up');
  expect(archive.left).toEqual([]);
  for (const file of ['pg_node1-settings.txt', 'pg_node2-compose.txt', 'pg_node3-inspect.json', 'logs/pg_node1.log'])
    expect(archive.text).toContain(`${file}\0`);
  // Everything that is not a secret is still there.
  expect(archive.text).toMatch(/name = pg_node1\n[\s\S]*pgdata = \/var\/lib\/postgres\/pgaf/);
  const {text, left} = await write('text', {full: false, output: undefined});
  expect(text).toContain('ERROR postgres://app:***@10.0.0.11:5432/orders');
  expect(left).toEqual([]);
});

test.each(['vm1', 'vm2', 'vm3'])('with %s down, the others have no secret in it either', async host => {
  cluster.world.faults.powerOff(host);
  const {text, left} = await write(`without-${host}`);
  cluster.world.faults.powerOn(host);
  // Time for the machine to boot, because the next test needs it.
  cluster.world.advance(30_000);
  expect(text).toContain(`everything on ${host}: `);
  expect(left).toEqual([]);
});

test('--no-redact leaves them in it, and warns on the screen, in the report and beside it', async () => {
  const {text, left, stderr} = await write('secrets', {redact: false});
  expect(left.length).toBeGreaterThan(100);
  const warning = 'This report has passwords and keys in it. Do not pass it on.';
  expect(stderr).toContain(`WARNING: ${warning}`);
  expect(text).toContain(`**${warning}**`);
  expect(text).toContain(`${warning}\nNothing was taken out: --no-redact.`);
});

test('a host that falls silent while it is read costs less than a minute, and not the others', async () => {
  cluster.onLogRead('vm2', () => cluster.world.faults.partition('vm2'));
  const begin = performance.now();
  const {text} = await write('silent');
  expect(performance.now() - begin).toBeLessThan(60_000);
  expect(text).toMatch(/errors\.txt\0[\s\S]* on vm2: /);
  expect(text).toContain('hosts/vm1/pg_node1-settings.txt\0');
  const again = performance.now();
  expect((await write('still-silent')).text).toContain('everything on vm2: ');
  expect(performance.now() - again).toBeLessThan(60_000);
});
