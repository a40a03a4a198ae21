import type {StatementResult} from '../sql/table.ts';

/** No answer comes back: psql waits until the kernel gives up. */
export const noAnswer = 'no answer';

/** A session that psql has with a server. */
export type SqlServer = {
  user: string;
  database: string;
  superuser: boolean;
  port: number;
  /** What `\l` and `\dt` show. */
  databases: readonly string[];
  relations: readonly {schema: string; name: string}[];
  run(statement: string): StatementResult;
  transaction(): 'I' | 'T' | 'E';
  /** Whether the server accepts a statement and never answers. */
  hangs?(): boolean;
  /** The server went away since the session began: what psql says then. */
  lost(): string | undefined;
  end(): void;
};
