import type {FindingCode} from '../../../source/cluster/codes/finding-code.ts';
import type {Lab, LabServer} from '../lab.ts';

/** The nodes of a settled cluster by their roles. The monitor runs beside the node `third`, which is a standby. */
export type Cast = {
  lab: Lab;
  primary: LabServer;
  standby: LabServer;
  third: LabServer;
  /** Waits until pgaf reports the cluster as healthy. Before that, it refuses actions. */
  healthy: () => Promise<void>;
  /** Runs pgaf on the lab; rejects when it fails. */
  pgaf: (...words: readonly string[]) => Promise<void>;
};

/** One kind of failure that is caused on a real cluster. */
export type Trouble = {
  /** The name of the failure in the result table. */
  name: string;
  /** Sets up what the failure requires. */
  prepare?: (cast: Cast) => Promise<unknown>;
  make: (cast: Cast) => Promise<unknown>;
  /** The codes of findings that name the cause. One of them has to be the first finding. */
  codes: readonly FindingCode[];
  /** The node that this finding is about; undefined where it is about none in particular. */
  about?: (cast: Cast) => LabServer;
  /** Seconds until pgaf can detect the failure, if it learns of it from the monitor, from PostgreSQL or from a disk check. */
  known?: number;
  /** Seconds that the failure lasts, so that it includes a failover. */
  lasts?: number;
  /** Does what the finding recommends. */
  repair: (cast: Cast) => Promise<unknown>;
  /** Removes what `prepare` created. */
  tidy?: (cast: Cast) => Promise<unknown>;
};

/** Runs a command in a container; rejects when it fails. */
export async function inContainer(lab: Lab, server: LabServer, ...argv: readonly string[]): Promise<string> {
  return onHost(lab, server.host, 'docker', 'exec', server.container, ...argv);
}

/** Runs a command on a host as root; rejects when it fails. */
export async function onHost(lab: Lab, host: string, ...argv: readonly string[]): Promise<string> {
  const {exitCode, stdout, stderr} = await lab.exec(host, argv, {timeout: 120_000});
  if (exitCode !== 0) throw new Error(`${argv.join(' ')} on ${host}: ${stderr.trim() || stdout.trim()}`);
  return stdout.trim();
}

/** Runs SQL in PostgreSQL of a data node, or in the monitor's database. */
export function sql(lab: Lab, server: LabServer, text: string): Promise<string> {
  const database = server === lab.monitor ? 'pg_auto_failover' : 'postgres';
  const argv = ['psql', '-XqAt', '-v', 'ON_ERROR_STOP=1', '-p', String(server.port), '-d', database, '-c', text];
  return inContainer(lab, server, ...argv);
}
