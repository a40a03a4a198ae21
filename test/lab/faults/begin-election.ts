import type {Lab} from '../lab.ts';

/**
 * Lets the monitor begin a switchover, or the promotion of one node. `pg_autoctl perform` does the same without the lock: a report of the primary that
 * comes in between then undoes half of it, and rows are lost (docs/design.md).
 */
export async function beginElection({monitor, dockerExec}: Lab, node?: string): Promise<void> {
  const call = node === undefined ? "perform_failover('default', 0)" : `perform_promotion('default', '${node}')`;
  const sql = `lock table pgautofailover.node; select pgautofailover.${call}`;
  const argv = ['psql', '-XAtq', '-d', 'pg_auto_failover', '-p', String(monitor.port), '-c', sql];
  const {exitCode, stderr} = await dockerExec(monitor.host, monitor.container, argv);
  if (exitCode !== 0) throw new Error(`${call}: ${stderr}`);
}
