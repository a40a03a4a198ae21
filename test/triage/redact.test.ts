import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {redact} from '../../source/triage/report/redact.ts';
import {plantedSecrets} from './planted-secrets.ts';

const secret = 'S3cr3t-hunter2';

test('there are more than 20 kinds of planted secrets', () => expect(plantedSecrets.length).toBeGreaterThan(20));

test.each(plantedSecrets)('nothing is left of a secret in %s, in a text and in JSON', (_where, planted) => {
  const text = planted(secret);
  for (const file of [
    {path: 'one', text},
    {path: 'one.json', text: JSON.stringify({message: text})},
    {path: 'one.jsonl', text: `${JSON.stringify([text])}\n`},
  ]) {
    const {files, counts} = redact([file]);
    expect(files[0]?.text).not.toContain(secret);
    expect(files[0]?.text).not.toContain(secret.replaceAll('-', ''));
    expect([...counts.values()].reduce((sum, count) => sum + count, 0)).toBeGreaterThan(0);
  }
});

test('JSON stays JSON, with what is no secret in it', () => {
  const document = {
    user: 'app',
    password: 'x"y\\z-1234',
    note: 'x"y\\z-1234 and \n more',
    port: 5432,
    uri: 'postgres://a:b@c/d',
  };
  const {files} = redact([{path: 'a.json', text: `${JSON.stringify(document, null, 2)}\n`}]);
  expect(JSON.parse(files[0]?.text ?? '')).toEqual({
    ...{user: 'app', password: '***', note: '*** and \n more', port: 5432},
    uri: 'postgres://a:***@c/d',
  });
});

test('the settings of a healthy node stay as they are', () => {
  const text = [
    'password_encryption = scram-sha-256',
    "ssl_key_file = '/var/lib/postgres/server.key'",
    '# TYPE  DATABASE  USER  ADDRESS  METHOD',
    'hostssl all app 10.0.0.0/8 scram-sha-256',
    "primary_slot_name = 'pgautofailover_standby_2'",
    'PGDATA=/var/lib/postgres/pgaf',
    'docker exec -u 999:999 pg_node1 psql',
  ].join('\n');
  expect(redact([{path: 'settings', text}]).files[0]?.text).toBe(text);
});

test("a report's text is cleaned of the secrets that its files contain", () => {
  const {clean} = redact([{path: 'environment', text: `PGPASSWORD=${secret}`}]);
  expect(clean(`tried ${secret}, and password=other-S3cr3t`)).toBe('tried ***, and password=***');
});

test('a secret that one file announces is gone from the others too', () => {
  const {files} = redact([
    {path: 'log', text: `the application tried ${secret} twice: ${secret}`},
    {path: 'environment', text: `PGPASSWORD=${secret}`},
  ]);
  expect(files.map(({text}) => text)).toEqual(['the application tried *** twice: ***', 'PGPASSWORD=***']);
});

test('a password that is a word does not take that word out of everything', () => {
  const {files} = redact([
    {path: 'environment', text: 'PGPASSWORD=postgres'},
    {path: 'log', text: 'postgres is ready'},
  ]);
  expect(files.map(({text}) => text)).toEqual(['PGPASSWORD=***', 'postgres is ready']);
});

test('any password in a URI is gone, whatever stands around it', async () => {
  await fc.assert(
    fc.property(fc.stringMatching(/^[A-Za-z0-9!$%^*+-]{8,20}$/), fc.string(), (password, around) => {
      const text = `${around} postgres://app:${password}@db/orders ${around}`;
      fc.pre(!around.includes(password));
      expect(redact([{path: 'one', text}]).files[0]?.text).not.toContain(`:${password}@`);
    }),
  );
});
