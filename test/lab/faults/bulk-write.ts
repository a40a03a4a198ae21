import type {Lab, LabServer} from '../lab.ts';
import {waitUntil} from '../wait.ts';

/** Starts one transaction on the primary whose WAL outruns its link, as an import does. It leaves no data behind. `heal` gives the link back. */
export async function startBulkWrite(lab: Lab, {host, container, port}: LabServer, megabytes: number): Promise<void> {
  await lab.fault('throttle', host, 16);
  const sql = `select count(pg_logical_emit_message(true, 'import', repeat('x', 100000))) from generate_series(1, ${megabytes * 10})`;
  await lab.exec(host, [
    'docker',
    'exec',
    '--detach',
    container,
    'psql',
    '-X',
    '-p',
    String(port),
    '-d',
    'postgres',
    '-c',
    sql,
  ]);
}

/** Starts a bulk write, and waits until the monitor knows that all standbys are 100 MB behind. */
export async function outrunStandbys(lab: Lab, primary: LabServer, {host, container, port}: LabServer): Promise<void> {
  await startBulkWrite(lab, primary, 140);
  const lag = `select max(reportedlsn) filter (where goalstate = 'primary') - max(reportedlsn) filter (where goalstate <> 'primary')
    from pgautofailover.node`;
  const psql = ['psql', '-XAt', '-p', String(port), '-d', 'pg_auto_failover', '-c', lag];
  const isBehind = async () => Number((await lab.dockerExec(host, container, psql)).stdout) > 100e6;
  await waitUntil('the standbys are 100 MB behind', 60_000, isBehind, 500);
}
