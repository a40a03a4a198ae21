import {expect, test} from 'vitest';
import {parseSetup} from '../../source/postgres/setup/parse-setup.ts';
import {
  librariesStatement,
  policiesStatement,
  replicationLogin,
  setupStatements,
  stampQuery,
  unloggedStatement,
} from '../../source/postgres/setup/setup-queries.ts';
import {setupLines} from '../../source/postgres/setup/setup-script.ts';

test('the statements about the setup read catalogs, and never a table of an application', () => {
  const sql = [
    stampQuery,
    setupStatements,
    librariesStatement,
    unloggedStatement,
    policiesStatement,
    replicationLogin,
  ].join('\n');
  const relations = [...sql.matchAll(/(?<!epoch )\b(?:from|join) ([a-z_.]+)/g)].map(([, name = '']) => name);
  expect(relations.length).toBeGreaterThan(15);
  expect(relations.filter(name => !/^(pg_\w+|unnest|aclexplode|generate_series|next)$/.test(name))).toEqual([]);
  expect(sql).not.toMatch(/\b(insert|update|delete|alter|create|drop|lock|pg_reload_conf)\b/i);
});

test('the script about the setup starts no program that changes something, and writes no file', () => {
  const withoutStatements = setupLines.replaceAll(/'(?:select|set) (?:[^']|'\\'')*'/g, 'SQL');
  expect(withoutStatements).toContain('-C port');
  expect(withoutStatements).not.toMatch(/\b(?:rm|mv|cp|ln|tee|touch|mkdir|chmod|chown|kill|pg_ctl|sed -i)\s/);
  expect(withoutStatements.replaceAll(/\d?>\s*(?:\/dev\/null|&\d)/g, '')).not.toMatch(/>/);
});

test.each([
  ['at "vm1", port 5432', 'role "x" is not permitted to log in'],
  ['on socket "/var/run/postgresql/.s.PGSQL.5432"', undefined],
])('a refusal of the server %s counts for the primary only if it comes from there', (place, refusal) => {
  const line = `pgaf_setup replication connection to server ${place} failed: FATAL:  role "x" is not permitted to log in`;
  expect(parseSetup([line, 'pgaf_setup end'])?.replicationRefusal).toBe(refusal);
});

test('the configuration files are not judged while pg_rewind copies them', () => {
  const lines = ['pgaf_setup value max_wal_senders 10', 'pgaf_setup end'];
  expect(parseSetup(lines)?.stoppedValues).toEqual({max_wal_senders: '10'});
  expect(parseSetup(['pgaf_setup rewinding', ...lines])).toEqual(parseSetup(['pgaf_setup end']));
});
