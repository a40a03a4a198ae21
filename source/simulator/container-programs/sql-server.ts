import type {StatementResult} from '../sql/table.ts';

/** Marks a server that never answers, so that psql waits until the TCP timeout. */
export const noAnswer = 'no answer';

/** The message of libpq when the server has closed the connection. */
export const connectionClosed = `server closed the connection unexpectedly
\tThis probably means the server terminated abnormally
\tbefore or while processing the request.
connection to server was lost
`;

/** A session that psql has with a server. */
export type SqlServer = {
  run(statement: string): StatementResult;
  /** Whether the server accepts a statement and never answers. */
  hangs?(): boolean;
  /** Whether the server has stopped or restarted since the session began. */
  isLost(): boolean;
};
