const closed = 'the connection was closed';
const standby = 'a write has reached a standby, or a read-only session';
const crashed = 'PostgreSQL has crashed';
const ownPool = 'the pool inside the application has no free connection';
const silent = 'the server does not answer in time';
const full = 'PostgreSQL has no free connection';
const missing = 'a table, column, schema or database is missing';
const conflict = 'a query on a standby was in the way of replication';

/** An error in the form of a public report, with other names and numbers, and the title of its explanation. The titles are model-labelled. */
export type ReportedError = readonly [text: string, title: string];

/** An empty title means that pgaf has no explanation that fits. */
export const reportedErrors: readonly ReportedError[] = [
  ['ActiveRecord::StatementInvalid: PG::UnableToSend: no connection to the server', closed],
  [
    "in `exec_prepared': PQconsumeInput() FATAL:  terminating connection due to unexpected postmaster exit (ActiveRecord::ConnectionFailed)\nserver closed the connection unexpectedly",
    crashed,
  ],
  [
    'PG::ConnectionBad: PQconsumeInput() server closed the connection unexpectedly\n\tThis probably means the server terminated abnormally\n: SELECT 2',
    closed,
  ],
  [
    'PG::ReadOnlySqlTransaction: ERROR:  cannot execute UPDATE in a read-only transaction (ActiveRecord::StatementInvalid)',
    standby,
  ],
  ['PG::Error: connection not open', closed],
  ['A connection attempt failed because the connected party did not properly respond after a period of time', silent],
  ['Unknown message code: 23', ''],
  [
    'Unhandled Exception: Npgsql.PostgresException: 57014: canceling statement due to user request',
    'a statement was cancelled',
  ],
  ['Attempted to read past the end of the stream.', closed],
  ['53300: sorry, too many clients already', full],
  [
    'Npgsql.NpgsqlException (0x80004005): Exception while reading from stream ---> System.IO.EndOfStreamException',
    closed,
  ],
  [
    'Npgsql.PostgresException (0x80004005): 08P01: server conn crashed?',
    'the pool has lost its connection to the primary',
  ],
  ['40001: Canceling statement due to conflict with recovery', conflict],
  ['Connection reset by peer', closed],
  ['57P03: The database system is starting up', 'the server is starting or stopping'],
  ['Timeout during reading attempt', silent],
  ['Received unexpected backend message DataRow. Please file a bug.', ''],
  [
    'psycopg2.OperationalError: connection to server on socket "/run/postgresql/.s.PGSQL.5432" failed: FATAL:  the database system is in recovery mode',
    crashed,
  ],
  [
    '2031/02/03 04:05:06 cannot save the order: pq: cannot set transaction read-write mode during recovery (0A000)',
    standby,
  ],
  ['user=shop,db=shop 57P02 WARNING: terminating connection because of crash of another server process', crashed],
  [
    'failed to connect to PostgreSQL server, getaddrinfo() failed with error "Name or service not known"',
    'the name of the host is not known',
  ],
  ['Error in PostgreSQL connection: Error { kind: Closed, cause: None }', closed],
  ['error: job failed stack=SequelizeDatabaseError: column Order.total does not exist', missing],
  [
    'ERROR [org.hibernate.engine.jdbc.spi.SqlExceptionHelper] (Timer-3) Acquisition timeout while waiting for new connection',
    ownPool,
  ],
  ['Unable to acquire JDBC Connection', ownPool],
  ['error: remaining connection slots are reserved for non-replication superuser connections', full],
  ['SQLSTATE[55000]: Object not in prerequisite state: 7 ERROR:  lastval is not yet defined in this session', ''],
  [
    'SQLSTATE[08006] [7] connection to server at "db.example" (192.0.2.7), port 5432 failed: could not open certificate file "/root/.postgresql/postgresql.crt": Permission denied\nconnection to server at "db.example" (192.0.2.7), port 5432 failed: FATAL: no pg_hba.conf entry for host "192.0.2.9", user "shop", database "shop", no encryption',
    'pg_hba.conf does not admit the client',
  ],
  ['error communicating with database: Device or resource busy (os error 16)', closed],
  [
    'ping on idle connection returned error: error returned from database: terminating connection due to unexpected postmaster exit',
    crashed,
  ],
  ["thread 'main' panicked at 'no connection for the job: PoolTimedOut'", ownPool],
  ['Postgrex.Protocol (#PID<0.77.0>) missed message: {:ssl_closed, {:sslsocket, {:gen_tcp, #Port<0.9>}}}', closed],
  ['Postgrex.Protocol (#PID<0.77.0>) disconnected: ** (DBConnection.ConnectionError) tcp recv: closed', closed],
  [
    '** (DBConnection.ConnectionError) connection not available and request was dropped from queue after 2950ms',
    ownPool,
  ],
  [
    '** (DBConnection.ConnectionError) tcp connect (localhost:5000): connection refused - :econnrefused',
    'nothing listens at the address',
  ],
  ['** (Postgrex.Error) FATAL 3D000 (invalid_catalog_name) database "shop" does not exist', missing],
  ["ERROR/MainProcess] Database error while sync: InterfaceError('connection already closed',)", closed],
  [
    "throw er; // Unhandled 'error' event\nerror: terminating connection due to administrator command\n    at Parser.parseErrorMessage",
    'the server has ended the session',
  ],
  [
    'java.sql.SQLTransientConnectionException: HikariPool-2 - Connection is not available, request timed out after 20000ms.\n\tat com.zaxxer.hikari.pool.HikariPool.createTimeoutException',
    ownPool,
  ],
  ['Error: ERROR:  pgbouncer cannot connect to server', 'the pool cannot log in to the primary'],
  ['CONNECTION_CLOSED', closed],
  ['psql: ERROR:  query_wait_timeout', 'the pool has no free connection to the primary'],
  ['psql: FATAL:  database "shop2" does not exist', missing],
  ['08P01: invalid frontend message type 49', ''],
  ['could not connect to Server: Connection refused', 'nothing listens at the address'],
  ['FATAL: password authentication failed for user "shop"', 'the password of the application is refused'],
  ['Timeout expired', silent],
  ['boot: Postgres not ready after 30000ms', ''],
  ['PSQLException: ERROR: column "note" of relation "orders" already exists', 'a migration creates what exists'],
  ['CREATE INDEX CONCURRENTLY cannot run inside a transaction block', 'a statement cannot run in a transaction'],
  ['JDBCConnectionException: the order was not saved', closed],
];
