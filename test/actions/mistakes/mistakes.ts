/** Something that an administrator gets wrong on an ordinary day. `shell` runs in PGDATA, where `sql` runs a statement. */
export type Mistake = {
  title: string;
  on: 'primary' | 'standby' | 'all';
  shell: string;
  /** The cause that the first finding and every refusal must name. Undefined: the mistake is harmless, so the actions must run. */
  cause?: RegExp;
  /** Set if the first finding names no command that fixes the mistake, or gives only a hint. */
  advice?: 'none' | 'hint';
  /** A script that undoes changes outside the files of PGDATA, which are restored anyway. */
  undo?: string;
};

const set = (line: string, file = 'postgresql.conf') => `echo "${line}" >>${file}`;
const alter = (setting: string) => `sql "alter system set ${setting}"`;
const reload = 'pg_ctl -s reload';
const replicator = 'pgautofailover_replicator';
const mappedRule = set('host orders all 192.0.2.0/24 ident map=staff', 'pg_hba.conf');
const newKey = 'openssl genrsa -out server.key 2048';

export const mistakes: readonly Mistake[] = [
  {
    title: 'a value with a wrong unit is rolled out to every node',
    on: 'all',
    shell: `${set('work_mem = 16megs')}; ${reload}`,
    cause: /line \d+ of postgresql\.conf: invalid value for parameter "work_mem"/,
  },
  {
    title: 'a line has two values',
    on: 'all',
    shell: set('work_mem = 16 MB'),
    cause: /line \d+ of postgresql\.conf: syntax error/,
  },
  {
    title: 'the name of a parameter is misspelled',
    on: 'standby',
    shell: set('max_conections = 200'),
    cause: /line \d+ of postgresql\.conf: unrecognized configuration parameter "max_conections"/,
  },
  {
    title: 'a value is out of range',
    on: 'primary',
    shell: set('max_connections = 0'),
    cause: /line \d+ of postgresql\.conf: 0 is outside the valid range/,
  },
  {
    title: 'an included file is missing',
    on: 'all',
    shell: set("include 'tuning.conf'"),
    cause: /line \d+ of postgresql\.conf: could not open configuration file .*tuning\.conf/,
  },
  {
    title: 'a library is preloaded that the image does not have',
    on: 'all',
    shell: alter("shared_preload_libraries = 'pg_stat_statements', 'timescaledb'"),
    cause: /timescaledb \(shared_preload_libraries\) does not exist/,
  },
  {
    title: 'a list of libraries is quoted as one name',
    on: 'primary',
    shell: alter("shared_preload_libraries = 'pg_stat_statements auto_explain'"),
    cause: /pg_stat_statements auto_explain \(shared_preload_libraries\) does not exist/,
  },
  {
    title: 'every session is to load a library that is missing',
    on: 'all',
    shell: set("session_preload_libraries = 'auto_explian'"),
    cause: /auto_explian \(session_preload_libraries\) does not exist/,
  },
  {
    title: 'shared_buffers gets gigabytes for megabytes',
    on: 'all',
    shell: alter("shared_buffers = '4096GB'"),
    cause: /shared_buffers is 4(\.0)? TB, and the machine has/,
  },
  {
    title: 'huge pages are required, and the machine has none',
    on: 'all',
    shell: alter('huge_pages = on'),
    cause: /huge_pages is on, and the machine has too few/,
  },
  {
    title: 'wal_level is lowered for a bulk load',
    on: 'primary',
    shell: alter('wal_level = minimal'),
    cause: /wal_level is minimal/,
  },
  {title: 'hot_standby is turned off', on: 'all', shell: set('hot_standby = off'), cause: /hot_standby is off/},
  {
    title: 'all connections are reserved',
    on: 'all',
    shell: alter('superuser_reserved_connections = 100'),
    cause: /superuser_reserved_connections is 100/,
  },
  {
    title: 'there are fewer slots than standbys',
    on: 'all',
    shell: alter('max_replication_slots = 1'),
    cause: /max_replication_slots is 1, and there are 2 slots/,
  },
  {
    title: 'the log is to go to a folder of root',
    on: 'all',
    shell: set("log_directory = '/var/log/pg/main'"),
    cause: /\/var\/log\/pg\/main \(log_directory\) does not exist/,
  },
  {
    title: 'the socket is to go to a folder that is missing',
    on: 'standby',
    shell: alter("unix_socket_directories = '/var/run/postgresql', '/sockets'"),
    cause: /\/sockets \(unix_socket_directories\) does not exist/,
  },
  {
    title: 'max_connections is raised on the primary only',
    on: 'primary',
    shell: alter('max_connections = 150'),
    cause: /max_connections is 100 in its files, lower than 150/,
  },
  {
    title: 'max_worker_processes is lowered on a standby',
    on: 'standby',
    shell: alter('max_worker_processes = 4'),
    cause: /max_worker_processes is 4, lower than 8 on the primary/,
  },
  {
    title: 'max_locks_per_transaction is raised on one standby only',
    on: 'standby',
    shell: alter('max_locks_per_transaction = 256'),
    cause: /max_locks_per_transaction is 64 in its files, lower than 256/,
  },
  {
    title: 'a recovery target is left behind',
    on: 'standby',
    shell: set("recovery_target_name = 'before_migration'"),
    cause: /recovery_target_name is before_migration/,
  },
  {
    title: 'an old guide has somebody write recovery.conf',
    on: 'standby',
    shell: set("standby_mode = 'on'", 'recovery.conf'),
    cause: /recovery\.conf exists/,
    undo: 'rm -f recovery.conf recovery.conf.old',
  },
  {
    title: 'a method in pg_hba.conf is misspelled',
    on: 'all',
    shell: `${set('host all all 10.1.0.0/16 scram-sha256', 'pg_hba.conf')}; ${reload}`,
    cause: /line \d+ of pg_hba\.conf: invalid authentication method "scram-sha256"/,
  },
  {
    title: 'an address in pg_hba.conf has no mask',
    on: 'standby',
    shell: set('host all all 10.1.0.5 md5', 'pg_hba.conf'),
    cause: /line \d+ of pg_hba\.conf: invalid IP mask "md5"/,
  },
  {
    title: 'pg_hba.conf cannot be read',
    on: 'standby',
    shell: 'chmod 000 pg_hba.conf',
    cause: /pg_hba\.conf \(hba_file\) cannot be read/,
  },
  {
    title: 'a standby lacks the rule of the application',
    on: 'standby',
    shell: `sed -i '/^host orders /d' pg_hba.conf; ${reload}`,
    cause: /lacks the rule host orders orders samenet scram-sha-256/,
  },
  {
    title: 'a standby rejects the application before its rule',
    on: 'standby',
    shell: `sed -i '1i host all orders 10.0.0.0/8 reject' pg_hba.conf; ${reload}`,
    cause: /line 1 of pg_hba\.conf is only there: host all orders 10\.0\.0\.0\/8 reject/,
  },
  {
    title: 'the rule of the application is deleted everywhere, without a reload',
    on: 'all',
    shell: `sed -i '/^host orders /d' pg_hba.conf`,
    cause: /pg_hba\.conf has no rule for orders from/,
  },
  {
    title: 'a hardening shuts pg_autoctl out of the socket',
    on: 'all',
    shell: `sed -i '1i local all all reject' pg_hba.conf`,
    cause: /line 1 of pg_hba\.conf rejects \w+ on the socket/,
  },
  {
    title: 'the primary loses the rules of its standbys',
    on: 'primary',
    shell: `sed -i '/replication.*pgautofailover_replicator/d' pg_hba.conf; ${reload}`,
    cause: /pg_hba\.conf has no (rule|entry) for .*pgautofailover_replicator/,
  },
  {
    title: 'a standby loses the rules of the primary, as by pg_rewind',
    on: 'standby',
    shell: `sed -i "/replicator.* $(sql 'select sender_host from pg_stat_wal_receiver')[/]/d" pg_hba.conf; ${reload}`,
    cause: /pg_hba\.conf has no rule for the replication of pg_node/,
  },
  {
    title: 'a user map is added on the primary only',
    on: 'all',
    shell: `${mappedRule}; test -e standby.signal || ${set('staff /^(.*)@example$ orders', 'pg_ident.conf')}; ${reload}`,
    cause: /pg_ident\.conf lacks the line staff \S+ orders/,
  },
  {
    title: 'a line of pg_ident.conf lacks its role',
    on: 'all',
    shell: `${mappedRule}; ${set('staff anna', 'pg_ident.conf')}`,
    cause: /line \d+ of pg_ident\.conf: missing entry at end of line/,
  },
  {
    title: 'the password of replication is changed with ALTER ROLE',
    on: 'primary',
    shell: `sql "select rolpassword from pg_authid where rolname = '${replicator}'" >/tmp/verifier; sql "alter role ${replicator} password 'rotated'"`,
    cause: /refuses a new connection for replication: password authentication failed/,
    undo: `sql "alter role ${replicator} password '$(cat /tmp/verifier)'"`,
  },
  {
    title: 'the role of replication may no longer log in',
    on: 'primary',
    shell: `sql "alter role ${replicator} nologin"`,
    cause: /refuses a new connection for replication: role .* is not permitted to log in/,
    undo: `sql "alter role ${replicator} login"`,
  },
  {
    title: 'the private key is readable for everybody',
    on: 'all',
    shell: 'chmod 644 server.key',
    cause: /server\.key \(ssl_key_file\) is open to other users/,
  },
  {
    title: 'a new key comes without its certificate',
    on: 'standby',
    shell: newKey,
    cause: /server\.key \(ssl_key_file\) does not belong to the certificate/,
    advice: 'none',
  },
  {
    title: 'the certificate is overwritten with something else',
    on: 'primary',
    shell: 'echo 404 Not Found >server.crt',
    cause: /server\.crt \(ssl_cert_file\) is not valid/,
    advice: 'none',
  },
  {
    title: 'the file of the authority is missing',
    on: 'all',
    shell: set("ssl_ca_file = 'root.crt'"),
    cause: /root\.crt \(ssl_ca_file\) does not exist/,
  },
  {
    title: 'no cipher of the list exists',
    on: 'all',
    shell: set("ssl_ciphers = 'HIHG'"),
    cause: /HIHG \(ssl_ciphers\) is not valid/,
  },
  {title: 'TLS is turned off on a standby', on: 'standby', shell: set('ssl = off'), cause: /ssl is off, and on on/},
  {
    title: 'PGDATA is opened for a backup tool',
    on: 'all',
    shell: 'chmod 755 .',
    cause: /\(PGDATA\) is open to other users/,
  },
  {
    title: 'the search path is set on the primary only',
    on: 'primary',
    shell: `${alter('search_path = orders, public')}; ${reload}`,
    cause: /search_path is "\$user", public, and orders, public on/,
  },
  {
    title: 'a setting of the application is on the primary only',
    on: 'primary',
    shell: `${set("app.tenant = 'north'")}; ${reload}`,
    cause: /app\.tenant is set only on/,
    advice: 'none',
  },
  {
    title: 'a standby is left read-only',
    on: 'standby',
    shell: `${alter('default_transaction_read_only = on')}; ${reload}`,
    cause: /default_transaction_read_only is on, and off on/,
  },
  {
    title: 'the primary is set read-only, without a reload',
    on: 'primary',
    shell: alter('default_transaction_read_only = on'),
    cause: /default_transaction_read_only is on, so it would refuse writes/,
  },
  {
    title: 'a timeout is given in seconds, and counts in milliseconds',
    on: 'all',
    shell: alter('statement_timeout = 1'),
    cause: /statement_timeout is 1, which counts in milliseconds/,
  },
  {
    title: 'the search path is changed everywhere, without a reload',
    on: 'all',
    shell: alter('search_path = nowhere'),
    cause: /search_path was changed on \w+ and is not in effect/,
    advice: 'hint',
  },
  {
    title: 'a standby is tuned otherwise than the primary',
    on: 'standby',
    shell: `${alter("work_mem = '64MB'")}; ${alter("shared_buffers = '96MB'")}`,
    undo: 'sql "alter system reset work_mem"; sql "alter system reset shared_buffers"',
  },
  {
    title: 'a wrong value is corrected by a later line',
    on: 'all',
    shell: `${set('temp_buffers = 16megs')}; ${set('temp_buffers = 16MB')}`,
    undo: `sed -i '/^temp_buffers/d' postgresql.conf`,
  },
];
