import {expect, test} from 'vitest';
import {withCommands} from './with-commands.ts';

/** What owners search for in the consoles and manuals of RDS, Cloud SQL, Supabase, Neon, Heroku and DigitalOcean, by the command that it must find first. */
const searches: Readonly<Record<string, string>> = {
  load: 'slow, slow queries, performance, query performance insights, query plan, latency, pg_stat_statements, missing index',
  sessions: 'locks, deadlock, activity, kill, long running queries, sessions',
  curves: 'metrics, monitoring, graphs, cpu, memory, iops',
  disk: 'storage, disk space, size, tables, vacuum, bloat',
  logs: 'logs',
  'log:all': 'error log',
  events: 'events',
  audit: 'audit',
  triage: 'health, incident',
  map: 'high availability, multi-az, topology, replication, lag',
  safety: 'security, advisor, recommendations, disaster recovery',
  parameters: 'parameter, parameters, parameter group, flags, settings, tuning, timezone, work_mem, max_connections',
  databases: 'database, user, users, roles, permissions, grant',
  'databases add': 'create database, create a database, new database, create user, add user',
  'databases reader': 'read-only user, analytics',
  'databases address':
    'firewall, allowlist, whitelist, ip, pg_hba, security groups, trusted sources, network restrictions',
  'databases extension': 'extension, extensions, postgis, pgvector, cron',
  import: 'import, migrate, migration, pg_restore',
  'databases export': 'export, dump, pg_dump, download',
  'databases copy': 'staging, fork, branch, clone',
  connect: 'connect, connection string, uri, endpoint, credentials, jdbc, pooler, connection pooling, pgbouncer',
  'connect --tunnel': 'bastion, tunnel, pgadmin',
  psql: 'psql, sql editor, table editor',
  'change-application-password': 'password, reset password, rotate, secrets',
  'enable-tls': 'ssl, tls, certificate',
  backup: 'backup, snapshots',
  restore: 'restore',
  'restore latest --at': 'pitr, point-in-time recovery, time travel',
  edit: 'retention, automated backups, s3',
  'serve --test': 'alarms, notifications, slack, pagerduty',
  'add-node': 'replica, read replicas, follower',
  failover: 'failover',
  update: 'version, update',
  'upgrade --to --rehearse': 'upgrade',
  patch: 'patch',
  'cold stop': 'stop, pause',
};

const notDone =
  'resize, autoscaling, instance class, serverless, billing, cost, iam, sso, encryption at rest, kms, vpc peering, custom domain, cross-region, cdc, logical replication, sharding, maintenance window, delete database, rest api, terraform, grafana';

function firstEntries(texts: readonly string[]) {
  const {press, paste, entries, chosen} = withCommands();
  return texts.map(text => {
    press(':');
    paste(text);
    const [first, isChosen] = [entries()[0], chosen() !== undefined];
    press('escape');
    // A command runs as it is typed, so its entry need not be selected.
    return {text, ...first, isOffered: isChosen || first?.note.startsWith(text)};
  });
}

test('over a hundred searches of an owner each select their task', () => {
  const wanted = Object.entries(searches).flatMap(([note, texts]) => texts.split(', ').map(text => ({text, note})));
  expect(wanted.length).toBeGreaterThan(100);
  const found = firstEntries(wanted.map(({text}) => text));
  expect(found.map(({text, note, isOffered}) => `${text}: ${isOffered && note}`)).toEqual(
    wanted.map(({text, note}) => `${text}: ${note}`),
  );
});

test('a search for what pgaf does not do says so, and enter starts nothing', () => {
  expect(firstEntries(notDone.split(', ')).filter(({title}) => !title?.startsWith('pgaf does not '))).toEqual([]);
  const {press, paste, state, started} = withCommands();
  press(':');
  paste('delete database');
  press('enter');
  expect([state().prompt, state().action, state().notice, started]).toEqual([undefined, undefined, undefined, []]);
});
