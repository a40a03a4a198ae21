import type {StatementResult} from '../sql/table.ts';

/** Marks a server that never answers, so that psql waits until the TCP timeout. */
export const noAnswer = 'no answer';

/** A session that psql has with a server. */
export type SqlServer = {
  user: string;
  database: string;
  superuser: boolean;
  port: number;
  /** The names that psql lists for `\l` and `\dt`. */
  databases: readonly string[];
  relations: readonly {schema: string; name: string}[];
  run(statement: string): StatementResult;
  transaction(): 'I' | 'T' | 'E';
  /** Whether the server accepts a statement and never answers. */
  hangs?(): boolean;
  /** Returns psql's error message if the server has stopped or restarted since the session began. */
  lost(): string | undefined;
  end(): void;
};
