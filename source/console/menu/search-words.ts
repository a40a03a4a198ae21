/** What the consoles and manuals of managed services call a task, and the commands of its entries. */
const taskWords: readonly (readonly [phrases: string, ...commands: string[]])[] = [
  ['slow, slow query, performance, insights, query plan, latency, pg_stat_statements, index', 'load'],
  ['lock, deadlock, blocking, activity, kill, long running, idle', 'sessions'],
  ['metric, monitoring, graph, cpu, memory, iops, usage', 'curves', 'load'],
  ['storage, disk space, size, table, bloat, vacuum', 'disk'],
  ['log, error log', 'log:all'],
  ['health, incident, diagnose, outage, down', 'triage'],
  ['high availability, multi-az, topology, replication, lag, load balancer', 'map', 'safety'],
  ['security, advisor, recommendation, disaster recovery, rpo, rto', 'safety'],
  ['parameter, parameter group, flag, setting, postgresql.conf, tuning, timezone, timeout', 'parameters'],
  ['work_mem, shared_buffers, max_connections, connection limit, autovacuum, pending restart', 'parameters'],
  ['database, user, role, permission, privilege, grant', 'databases', 'databases add', 'databases reader'],
  ['create database, new database, add database, second application', 'databases add'],
  ['create user, new user, add user, create role', 'databases add', 'databases login', 'databases reader'],
  ['read-only, read-only user, reader, analytics, reporting', 'databases reader', 'connect --reader'],
  ['firewall, ufw, allowlist, whitelist, ip, cidr, pg_hba, security group, network', 'databases address'],
  ['trusted source, inbound rule, public access', 'databases address'],
  ['extension, plugin, postgis, pgvector, vector, pg_cron, cron, pg_trgm', 'databases extension'],
  ['import, migrate, migration, pg_restore, upload, seed', 'import'],
  ['export, dump, pg_dump, download', 'databases export', 'backup'],
  ['staging, fork, branch, branching, clone, duplicate', 'databases copy'],
  ['connection string, uri, url, endpoint, host, port, credential, jdbc, driver, orm', 'connect', 'connect --all'],
  ['pool, pooler, pooling, connection pool, pgbouncer', 'connect', 'renew-pools'],
  ['bastion, ssh, pgadmin, dbeaver', 'connect --tunnel'],
  ['sql, sql editor, table editor, query', 'psql', 'psql --write'],
  ['reset password, secret, rotate, rotation', 'change-application-password', 'change-passwords'],
  ['ssl, tls, certificate, encryption in transit', 'enable-tls'],
  ['snapshot, manual backup', 'backup', 'backup list'],
  ['pitr, point-in-time, point in time, time travel', 'restore latest --at', 'undo'],
  ['retention, backup schedule, automated backup, s3, bucket, wal archiving, receiver', 'edit'],
  ['alarm, notification, email, slack, pagerduty, webhook', 'serve --test', 'edit'],
  ['replica, read replica, standby, follower, scale out', 'add-node', 'connect --reader'],
  ['version, minor version', 'update', 'upgrade --to'],
  ['stop, pause, hibernate', 'cold stop'],
];

/** What pgaf leaves to others, and what to do in its place. */
const notDone: readonly (readonly [phrases: string, what: string, instead: string])[] = [
  [
    'resize, scale up, instance, compute, autoscaling, serverless',
    'resize VMs',
    'Resize each at your provider, during "Patch or reboot its VM"',
  ],
  ['billing, cost, price, pricing, invoice, quota', 'bill or limit anything', 'Your provider bills the VMs'],
  ['iam, sso, ldap, kerberos, mfa', 'set up single sign-on', 'Logins have passwords, and operators have SSH keys'],
  ['encryption at rest, kms, disk encryption', 'encrypt disks', "Use your provider's encrypted volumes"],
  ['vpc, peering, private link, dns, domain', 'manage networks or DNS', 'Your provider does'],
  ['region, cross-region, multi-region', 'replicate to a second cluster', 'A WAL archive keeps a copy elsewhere'],
  ['cdc, logical replication, publication, subscription', 'set up logical replication', 'Use psql'],
  ['shard, sharding, multi-master', 'spread writes over nodes', 'A cluster has one primary'],
  ['maintenance window, auto upgrade', 'update on a schedule', 'Safety shows when an update waits'],
  [
    'drop database, delete database, rename database, drop user, delete user',
    'drop or rename a database or login',
    'Remove it with :edit, and then use psql',
  ],
  ['api, rest api, graphql, realtime, edge function, terraform', 'offer an API', 'Its commands take --json'],
  ['prometheus, grafana, datadog', 'push metrics', '`pgaf serve` offers them to Prometheus'],
];

const searchPhrases: readonly string[] = [...taskWords, ...notDone].flatMap(([phrases]) => phrases.split(', '));

/** What a search means: the commands of some tasks, or something that pgaf does not do. `isExact`: it has no further words. */
export function meaningOf(typed: string) {
  const singular = (text: string) => ` ${text} `.replaceAll('ies ', 'y ').replaceAll(/(?<=\w{3})s /g, ' ');
  const words = singular(typed).replaceAll(/ (?:an?|the|my)(?= )/g, '');
  const [phrase = ''] = searchPhrases
    .filter(each => words.includes(singular(each)))
    .toSorted((one, other) => other.length - one.length);
  const hasPhrase = ([phrases]: readonly [string, ...string[]]) => phrases.split(', ').includes(phrase);
  const [, ...commands] = taskWords.find(hasPhrase) ?? [];
  const [, what, instead] = notDone.find(hasPhrase) ?? [];
  const refusal = what === undefined ? undefined : {title: `pgaf does not ${what}`, help: `${instead}.`};
  return {commands, refusal, isExact: words === singular(phrase)};
}
