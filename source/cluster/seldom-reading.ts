/** What PostgreSQL of a node is asked every few seconds: facts from its catalogs, which change seldom. */
export type SeldomReading = {
  /** Changes when something has changed that the `SetupReading` describes. */
  setupStamp: string;
};
