import type {ClientsReading} from '../application/clients-reading.ts';

/** What PostgreSQL of a node is asked every few seconds: facts from its catalogs, which change seldom. */
export type SeldomReading = {
  /** Changes when something has changed that the `SetupReading` describes. */
  setupStamp: string;
  /** Absent in older recordings. */
  clients?: ClientsReading;
};
