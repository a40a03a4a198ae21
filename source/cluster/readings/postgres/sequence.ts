/** A sequence that is half used up. Its name, its table and its column are quoted for SQL. */
export type SequenceUsage = {
  database: string;
  name: string;
  total: number;
  left: number;
  /** The column that the sequence fills, if the type of that column is smaller than bigint. */
  narrow?: {table: string; column: string};
  /** pgaf's first reading of the sequence. `at` is a time of the local clock. */
  first?: {at: number; left: number};
};
