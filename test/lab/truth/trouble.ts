import type {FindingCode} from '../../../source/cluster/codes/finding-code.ts';
import type {Lab, LabServer} from '../lab.ts';

/** The cluster at rest, by the part that each node plays. The monitor runs beside the node `third`, which is a standby. */
export type Cast = {
  lab: Lab;
  primary: LabServer;
  standby: LabServer;
  third: LabServer;
  /** Waits until pgaf calls the cluster healthy: its actions are refused before that. */
  healthy: () => Promise<void>;
  /** Runs pgaf on the lab; rejects when it fails. */
  pgaf: (...words: readonly string[]) => Promise<void>;
};

/** One way in which a cluster fails, made for real. */
export type Trouble = {
  /** For the table: what has happened. */
  name: string;
  /** What has to be there before it can happen. */
  prepare?: (cast: Cast) => Promise<unknown>;
  make: (cast: Cast) => Promise<unknown>;
  /** The codes of findings that name the cause. One of them has to be the first finding. */
  codes: readonly FindingCode[];
  /** The node that this finding is about; undefined where it is about none in particular. */
  about?: (cast: Cast) => LabServer;
  /** Seconds until it can be known, where pgaf learns it from the monitor, from PostgreSQL or from a look at the disk. */
  known?: number;
  /** Seconds for which it lasts, so that a failover belongs to it. */
  lasts?: number;
  /** What the finding says to do. */
  repair: (cast: Cast) => Promise<unknown>;
  /** Takes away what `prepare` made. */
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
