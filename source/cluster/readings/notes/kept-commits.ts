/** Data with commits that the primary lacks, which a node has kept through a rewind or a reclone. `source/programs/recovery/kept-commits.sh` writes it. */
export type KeptCommits = {
  /** Its directory in the container. */
  folder: string;
  /** How many commits it has, up to `listedCommits`. 0 if that is not known. */
  commits: number;
  ageSeconds: number;
  /** Without the data files, there is only the WAL. */
  hasData: boolean;
  /** The commits had to wait for a standby, and none had received them. */
  waitedForStandby: boolean;
};

export const listedCommits = 10_000;

/** After this time, the start script deletes the data of commits that waited for a standby. */
export const keptDays = 14;
