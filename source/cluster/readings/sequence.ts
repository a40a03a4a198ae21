/** A sequence that is half used up. Its name, its table and its column are quoted for SQL. */
export type Sequence = {
  database: string;
  name: string;
  total: number;
  left: number;
  /** The column that it fills, where that is smaller than bigint. */
  narrow?: {table: string; column: string};
  /** pgaf's first reading of it; `at` is this machine's clock. */
  first?: {at: number; left: number};
};
