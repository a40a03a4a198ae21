/** What pgaf has tried from the container of a node, while that node or another one of its group is unwell. Only failures are listed. */
export type NodeProbes = {
  /** The error of a small write to its volume. */
  writeError?: string;
  peers: readonly PeerFailure[];
};

/** Another node. `host` is the name of its VM in the configuration, and `address` is where the other nodes connect to it. */
export type ProbePeer = {host: string; address: string; port: number};

export type PeerFailure = ProbePeer & ({fault: 'large-packets'} | {fault: 'no-connection'; error: string});

/** What to try on one host. */
export type ProbePlan = {triesWrite: boolean; peers: readonly ProbePeer[]};
