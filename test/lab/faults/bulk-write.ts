import type {Lab, LabServer} from '../lab.ts';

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
