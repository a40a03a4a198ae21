/** An error that an application gets from its connection: from PostgreSQL, from PgBouncer, or from its driver. */
export type ConnectionError = {
  /** Its SQLSTATEs with their condition names. */
  states?: Readonly<Record<string, string>>;
  /** Any of these is enough, anywhere in the text, and in any case. */
  words: readonly RegExp[];
  /** Words that only allow a guess. */
  hint?: RegExp;
  name: string;
  meaning: string;
  whatToDo: readonly string[];
};

const retry = 'Reconnect and retry for a few minutes: a failover stops writes for about 10 s';
const triage = 'If it lasts, see what is wrong: `pgaf triage`';
const wasFailover = 'See whether the primary has changed at that time: `pgaf triage --since 1h`';
const compare = 'Compare the settings of the application with those of the cluster: `pgaf connect`';
const mayHaveCommitted =
  'A commit that ends this way may have succeeded. Repeat it only with a write that does no harm twice';
const findHolder = 'See which transactions keep the connections: `:sessions`';

/** What a server or a pool has sent. The first match counts. */
export const serverRefusals: readonly ConnectionError[] = [
  {
    name: 'a write has reached a standby, or a read-only session',
    states: {25006: 'read_only_sql_transaction'},
    words: [
      /in a read-only transaction/,
      /cannot (?:execute|set transaction read-write mode|acquire lock|assign \w+).* (?:during|while) recovery/,
      /recovery is in progress/,
    ],
    meaning:
      'Usually the client is connected to a standby: its address names one node that is no longer the primary, or the port for reads. Otherwise default_transaction_read_only is on, or the driver has begun a read-only transaction. Nothing was written.',
    whatToDo: [
      'In that session, `select pg_is_in_recovery()` is true on a standby',
      "Use the router's port for writes, or an address with every node and target_session_attrs=read-write: `pgaf connect`",
      'After this error, close the connection and retry on a new one',
      'If the session is on the primary: `:explain read-only`',
    ],
  },
  {
    name: 'the password of the application is refused',
    states: {'28P01': 'invalid_password'},
    words: [
      /(?:password|SASL|SCRAM) authentication failed/,
      /authentication failed against (?:the )?database server/,
      /no password (?:was )?(?:supplied|provided|has been provided)/,
      /password must be a string/,
      /password missing/,
      /no such user/,
    ],
    meaning:
      'The password is wrong, missing or expired, or the role does not exist. A client gets the same error for all of these. The cluster itself is not affected.',
    whatToDo: [
      'Give the application the current user and password: `pgaf connect`',
      'In a URL, characters such as @, / and # in the password need percent-encoding',
      'The pool admits no superuser',
      'If the role has another password, or has expired: `:explain logins-refused`',
    ],
  },
  {
    name: 'pg_hba.conf does not admit the client',
    words: [/no pg_hba\.conf entry/, /pg_hba\.conf rejects/, /login rejected/, /no authentication method is found/],
    meaning:
      'No rule admits this address, role and database, with or without TLS. Each node has its own file, so this can begin with a failover.',
    whatToDo: [
      'If the error only ever says "no encryption" or "SSL off", turn on TLS in the client: sslmode=require',
      'Otherwise add its network to `bootstrap.database.from`, then: `pgaf apply --rolling`',
      'In a cluster that pgaf did not create: `:explain logins-refused`',
    ],
  },
  {
    name: 'the role or the database admits no login',
    states: {28000: 'invalid_authorization_specification'},
    words: [
      /is not permitted to log in/,
      /is not currently accepting connections/,
      /permission denied for database/,
      /\brole \S+ does not exist/,
    ],
    meaning: 'The role does not exist, is NOLOGIN or lacks CONNECT, or somebody has closed the database.',
    whatToDo: [compare, 'If they are right, see how to open it again: `pgaf triage`'],
  },
  {
    name: 'the client and the server disagree on TLS',
    words: [
      /SSL (?:connection )?(?:is )?required/,
      /(?:does not support|refused|not enabled on the server).{0,3}(?:SSL|TLS)|SSL is not enabled/,
      /self.signed.cert/,
      /certificate verify failed/,
      /unable to (?:verify|get local issuer|find valid certification)/,
      /root certificate file/,
      /x509: (?!certificate has expired)/,
      /does not match (?:host name|certificate's altnames)/,
      /certificate is invalid/,
    ],
    meaning:
      'One side requires TLS and the other does not use it, or the client does not trust the certificate. By default, the nodes and the pool have self-signed ones.',
    whatToDo: [
      'Take the TLS settings for your driver from: `pgaf connect`',
      'Get the setting for the driver, and a new copy of the certificate: `pgaf connect`',
    ],
  },
  {
    name: 'a commit was not acknowledged by a standby',
    words: [
      /canceling (?:the )?wait for synchronous replication/,
      /committed locally, but might not have been replicated/,
    ],
    meaning:
      'The commit waited for a standby, and was interrupted. The primary has it, but a failover can still lose it.',
    whatToDo: ['Do not count it as saved, and do not cancel waiting commits', 'Bring a standby back: `pgaf triage`'],
  },
  {
    name: 'a query on a standby was in the way of replication',
    states: {40001: 'serialization_failure'},
    words: [/conflict with recovery/],
    meaning:
      'The standby had to replay a change to what the query was reading, and cancelled it after max_standby_streaming_delay.',
    whatToDo: [
      'Retry the query, or shorten it',
      'Run long reports on the primary, or raise max_standby_streaming_delay, which lets the standby lag',
    ],
  },
  {
    name: 'PostgreSQL has no free connection',
    states: {53300: 'too_many_connections'},
    words: [/too many clients/, /remaining connection slots/, /too many connections/],
    meaning:
      'All of max_connections are in use, or the CONNECTION LIMIT of the role or the database. Open sessions work.',
    whatToDo: [
      findHolder,
      'Make the pools of all instances of the application smaller, or connect through the pool of the router',
    ],
  },
  {
    name: 'the pool has no free connection to the primary',
    words: [/query_wait_timeout/],
    meaning:
      'The statement has waited in PgBouncer until its time was up, and has not run. Long or open transactions keep all connections of the pool, or there was no primary.',
    whatToDo: ['It is safe to retry', findHolder, triage],
  },
  {
    name: 'the pool has too many clients',
    words: [/no more connections allowed/, /max_client_conn/, /client connections exceeded/],
    meaning: 'PgBouncer accepts no further client. Usually an application opens connections and never closes them.',
    whatToDo: ['See which address has most of them: `pgaf triage`', 'Restart that application, and limit its pool'],
  },
  {
    name: 'the pool cannot log in to the primary',
    words: [
      /server login has been failing/,
      /server_login_retry/,
      /client_login_timeout/,
      /pgbouncer cannot connect to server/,
      /bouncer config error/,
    ],
    meaning: 'PgBouncer runs, but there is no primary, or the primary refuses it. During a failover, this passes.',
    whatToDo: [retry, triage, 'The log of the pool has the reason: `pgaf logs router`'],
  },
  {
    name: 'the pool refuses a connection parameter',
    words: [/unsupported (?:options )?startup parameter/],
    meaning:
      'PgBouncer shares connections, so it refuses parameters such as options, search_path and statement_timeout.',
    whatToDo: [
      "Remove it from the application's connection settings, and set it with ALTER ROLE … SET",
      "Or use the router's port for writes, which has no pool",
    ],
  },
  {
    name: 'the pool has lost its connection to the primary',
    words: [/server conn crashed/],
    meaning: 'The primary has failed or restarted, or has ended the session, while a transaction was open.',
    whatToDo: [retry, mayHaveCommitted, wasFailover],
  },
  {
    name: 'PostgreSQL has crashed',
    states: {'57P02': 'crash_shutdown'},
    words: [/crash of another server process/, /database system is in recovery mode/, /unexpected postmaster exit/],
    meaning:
      'A process of the server was killed, often for lack of memory. All sessions end. The server recovers, or a standby takes over.',
    whatToDo: [retry, mayHaveCommitted, 'Find the reason: `pgaf triage --since 1h`'],
  },
  {
    name: 'the server has ended the session',
    states: {'57P01': 'admin_shutdown'},
    words: [/due to administrator command/, /(?:server|pooler is) shutting down/],
    meaning:
      'A switchover, a failover or a restart has stopped the server, or somebody has terminated the session. Its open transaction was rolled back.',
    whatToDo: [retry, wasFailover, 'Through the pool of the router, a switchover causes a short wait instead'],
  },
  {
    name: 'the server is starting or stopping',
    states: {'57P03': 'cannot_connect_now'},
    words: [/database system is (?:starting up|shutting down|not (?:yet )?accepting)/],
    meaning:
      'The node accepts no login while it starts or stops, as an old primary does in a switchover or after a failover.',
    whatToDo: [retry, 'If the address names only this node, use one that follows the primary: `pgaf connect`', triage],
  },
  {
    name: 'a client has gone without closing its session',
    words: [/could not (?:receive data from|send data to) client|connection to client lost|unexpected EOF on client/],
    meaning:
      'The server logs this when a client ends, gives up waiting, or loses its network. Its open transaction was rolled back. The server itself is not affected.',
    whatToDo: [
      'A few of these need nothing. For many, look in the log of the application for restarts and timeouts',
      'If its statements take too long: `pgaf triage`',
    ],
  },
  {
    name: 'an idle session has timed out',
    states: {'57P05': 'idle_session_timeout'},
    words: [/idle.session.timeout/, /client_idle_timeout/],
    meaning: 'The server or the pool closes sessions that stay idle.',
    whatToDo: ['Let the pool of the application close idle connections sooner, or test them before use'],
  },
];

/** What a driver reports in its own words. It often wraps an error of the server, which says more. The first match counts. */
export const driverErrors: readonly ConnectionError[] = [
  {
    name: 'the driver finds no primary',
    words: [
      /session is read-only/,
      /server is in hot standby mode/,
      /could not make a writable connection/,
      /specified targetServerType/,
      /read only connection/,
      /server is in standby mode/,
      /no suitable host/,
      /target.?(?:session|server).?attr/,
    ],
    meaning:
      'The nodes that the driver has reached are standbys. Either a failover is under way, or the address lacks the present primary, or the client cannot reach it.',
    whatToDo: [retry, 'The address must name every node: `pgaf connect`', triage],
  },
  {
    name: 'the name of the host is not known',
    words: [
      /could not translate host name/,
      /ENOTFOUND|EAI_AGAIN/,
      /UnknownHostException/,
      /no such host/,
      /name or service not known/,
      /failure in name resolution/,
      /nodename nor servname/,
      /failed to (?:resolve|lookup)/,
    ],
    meaning:
      'The machine of the application cannot resolve the name. A driver that accepts only one host takes a list of hosts for one name.',
    whatToDo: [compare, 'A driver without support for several hosts needs a router: `pgaf connect --router`'],
  },
  {
    name: 'nothing listens at the address',
    words: [
      /connection refused|ECONNREFUSED|actively refused/,
      /connection to \S+ refused/,
      /connect call failed/,
      /can't reach database server/,
      /is the server running locally/,
    ],
    hint: /(?:could not|cannot|can't|unable to|failed to) (?:connect|establish|reach)/i,
    meaning:
      'The node or the router at this address is down, or the address or the port is wrong. In a container, localhost is the container itself.',
    whatToDo: [retry, 'An address with one node does not survive its loss. Use one that does: `pgaf connect`', triage],
  },
  {
    name: 'the connection was closed',
    states: {
      '08006': 'connection_failure',
      '08003': 'connection_does_not_exist',
      '08000': 'connection_exception',
      '08007': 'transaction_resolution_unknown',
    },
    words: [
      /(?:server|has) closed the connection/,
      /connection (?:was |has been |is |already )*(?:closed|terminated unexpectedly|reset|lost)/,
      /conn closed|bad connection|no connection to (?:the )?server|JDBCConnectionException/,
      /SSL SYSCALL error/,
      /unexpected eof|EOF detected|EOFException|: EOF\b|end of (?:the )?stream/,
      /ECONNRESET|EPIPE|broken pipe|CONNECTION_(?:CLOSED|ENDED)/,
      /I\/O error occurr?ed while sending to the backend/,
      /exception while (?:reading from|writing to) stream/,
      /PQsocket\(\) can't get socket/,
      /is not queryable/,
      /forcibly closed/,
      /connection (?:is )?not open|kind: Closed|(?:tcp|ssl)(?:_|\s\w+:\s)closed|error communicating with (?:the )?(?:database|server)/,
    ],
    hint: /closed|disconnect|\beof\b|hang up|(?:lost|broken|dropped).*connection|connection.*(?:lost|broken|dropped|terminated)/i,
    meaning:
      'The other end has closed the connection without a reason. In a failover, the router closes the sessions of the old primary. It closes a new connection if no primary appears within 30 s, or at once if it does not admit the address. A crash, or a firewall that drops idle connections, looks the same.',
    whatToDo: [
      retry,
      mayHaveCommitted,
      wasFailover,
      'If it happens only after idle times, turn on TCP keepalives, and let the pool of the application test its connections',
    ],
  },
  {
    name: 'the pool inside the application has no free connection',
    words: [
      /connection is not available, request timed out/,
      /QueuePool limit/,
      /could not obtain a (?:database )?connection/,
      /timed out fetching a new connection/,
      /timeout acquiring a connection/,
      /timeout exceeded when trying to connect/,
      /pool (?:has been |is )?exhausted/,
      /couldn't get a connection after/,
      /pool ?timed ?out|acquisition timeout|unable to acquire (?:a|JDBC) connection/,
      /ConnectionAcquireTimeout/,
      /request was dropped from queue/,
    ],
    hint: /pool.*(?:time|full|empty|busy|limit)|(?:time|wait).*pool|(?:acquir|obtain|borrow|check.?out).*connection/i,
    meaning:
      "All connections of the application's own pool are in use, or it cannot open new ones. Statements wait or are slow, the application does not return connections, or there is no primary.",
    whatToDo: [
      'See whether statements wait, and whether the cluster accepts writes: `pgaf triage`',
      'Look for sessions that are idle in a transaction: `:sessions`',
    ],
  },
  {
    name: 'the server does not answer in time',
    states: {'08001': 'sqlclient_unable_to_establish_sqlconnection'},
    words: [
      /timeout expired/,
      /(?:connection|connect|operation|read|attempt) (?:has )?timed out/,
      /ETIMEDOUT|EHOSTUNREACH|CONNECT_TIMEOUT/,
      /(?:connection|i\/o|read) timeout/,
      /deadline exceeded/,
      /no route to host|network is unreachable/,
      /connection attempt failed/,
      /timeout during (?:reading|connection) attempt/,
    ],
    hint: /time(?:d )?out/i,
    meaning:
      'A VM is down, a firewall drops the packets, or the statement waits: for a lock, for a standby, or in the router for the next primary.',
    whatToDo: [
      retry,
      mayHaveCommitted,
      triage,
      'If the cluster is healthy, check the firewall between the application and every node',
    ],
  },
];
