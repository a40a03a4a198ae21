/** The clock of an embedded cluster, which may run faster than real time or stand still. `at` and `steadySince` are times of the local clock. */
export type ClusterTime = {
  at: number;
  /** The cluster's time at the moment `at`, in milliseconds since 1970. */
  clock: number;
  /** How many simulated seconds pass in one real second. */
  pace: number;
  /** Since this moment, the pace has not changed and the clock has not jumped. */
  steadySince: number;
};

/** The time to show beside a cluster's data: the local time, or the simulated time for an embedded cluster. */
export function clusterClock({time}: {time?: ClusterTime | undefined}, now: number): number {
  return time === undefined ? now : time.clock + (now - time.at) * time.pace;
}
