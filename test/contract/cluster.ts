import type {ClusterConfiguration} from '../../source/config/configuration.ts';

/** A cluster that the contract is about, real or embedded: hosts vm1 to vm3 with pg_node1 to pg_node3 on them, and pg_monitor on vm3. */
export type Cluster = {
  /** The output of a real cluster is recorded. An embedded cluster must produce the same. */
  kind: 'real' | 'embedded';
  /** The configuration through which the console's own adapters reach the cluster. */
  configuration: ClusterConfiguration;
  /** How much faster than real time the cluster's time passes. */
  speed: number;
  /** Injects a fault by a name that the lab and the simulator both know: `poweroff vm1`, `stop pg_node2`. */
  fault(line: string): Promise<void>;
  /** Ends every fault. */
  mend(): Promise<void>;
  close(): Promise<void>;
};
