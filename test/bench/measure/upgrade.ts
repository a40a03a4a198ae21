import {readFileSync, writeFileSync} from 'node:fs';
import {type Document, parseDocument} from 'yaml';
import {killed, says} from '../../bootstrap/bare-lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {customers} from '../../upgrade/customers.ts';
import {loadNewImage, type UpgradeLab, upgradeLab} from '../../upgrade/upgrade-lab.ts';
import type {Measure} from '../report.ts';
import {median, worst} from '../statistics.ts';

const rowsInGigabyte = 1_000_000;

/** Upgrades one cluster with 1 GB and with 5 GB in the same table. The rehearsal and the backup come before the data, because they stop no write. */
export async function measureUpgrade(): Promise<Measure[]> {
  const on = await upgradeLab({rows: 1});
  try {
    for (const host of ['vm2', 'vm3']) await loadNewImage(on.lab, host);
    await on.done('upgrade', '--to', '17', '--rehearse');
    await on.done('backup');
    // The speed of a machine drifts by more than the sizes differ, so the large runs stand between the small ones.
    const small = await gapsWith(on, 1, 3);
    const large = await gapsWith(on, 5, 6);
    small.push(...(await gapsWith(on, 1, 3)));
    const row = (what: string, budget: number, gaps: readonly number[]): Measure => ({
      what: `upgrade of ${what}: time without writes, median`,
      unit: 'ms',
      budget,
      console: median(gaps),
      note: gaps.join(' '),
    });
    return [row('1 GB', 30_000, small), row('5 GB', worst(small), large)];
  } finally {
    await on.down();
  }
}

async function gapsWith(on: UpgradeLab, gigabytes: number, rounds: number): Promise<number[]> {
  await on.sql('drop table customer; drop extension pg_trgm');
  // Autovacuum would still work on the new rows during a measurement.
  await on.sql(`${customers(gigabytes * rowsInGigabyte, 'shop')} alter table customer set (autovacuum_enabled = off)`);
  const gaps: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await settle(on);
    gaps.push(await gapOfUpgrade(on));
    process.stderr.write(`${gigabytes} GB: ${gaps.at(-1)} ms\n`);
    await goBack(on);
  }
  return gaps;
}

async function settle(on: UpgradeLab): Promise<void> {
  await on.sql('checkpoint');
  const position = await on.sql('select pg_current_wal_lsn()');
  const replayed = `select count(*) from pg_stat_replication where replay_lsn >= '${position}'`;
  await waitUntil('the standbys have replayed the data', 1_800_000, async () => (await on.sql(replayed)) === '2');
  await on.settled();
}

/** Ends the upgrade when the application writes again, before the standbys copy the data. */
async function gapOfUpgrade(on: UpgradeLab): Promise<number> {
  const program = on.start('upgrade', '--to', '17', '--yes');
  let printed = '';
  program.stderr?.on('data', chunk => (printed += chunk));
  const saying = (words: string) =>
    says(program, words).catch(error => Promise.reject(new Error(printed, {cause: error})));
  await saying('stop the monitor');
  on.writer.takeLongest();
  await saying('and is alone');
  await killed(program);
  process.stderr.write(printed.slice(printed.lastIndexOf('\n', printed.indexOf('stop the monitor'))));
  await on.writer.untilItWrites();
  return on.writer.takeLongest() * 1000;
}

/** The way back ends with a backup, which would take most of the time. It fails at once in a folder that cannot exist. */
async function goBack(on: UpgradeLab): Promise<void> {
  const edit = (change: (document: Document) => void) => {
    const document = parseDocument(readFileSync(on.file, 'utf8'));
    change(document);
    writeFileSync(on.file, document.toString());
  };
  edit(document => document.setIn(['clusters', 0, 'backup', 'folder'], '/dev/null/backups'));
  await on.done('upgrade', '--back', '--yes');
  edit(document => document.deleteIn(['clusters', 0, 'backup']));
  await on.done('upgrade', '--delete-old', '--yes');
}
