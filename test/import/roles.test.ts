import * as fc from 'fast-check';
import {expect, onTestFinished, test} from 'vitest';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {type LocalServer, localServer, localWorkplace} from './local-import.ts';

const programs = serverPrograms();
const [roles, tables] = [
  ['r0', 'r1', 'r2', 'r3'],
  ['t0', 't1', 't2'],
] as const;
const role = fc.constantFrom(...roles);
const grantee = fc.constantFrom(...roles, 'public');

const attributes = fc.constantFrom('', '', '', 'bypassrls', 'noinherit', 'superuser');
const table = fc.record({
  owner: role,
  security: fc.constantFrom('', 'enable', 'enable', 'force'),
  policy: grantee,
  grants: fc.array(fc.tuple(fc.constantFrom('select', 'insert', 'all'), grantee), {maxLength: 3}),
  definer: role,
  caller: grantee,
});
const database = fc.record({
  attributes: fc.tuple(attributes, attributes, attributes, attributes),
  memberships: fc.subarray(
    roles.flatMap((member, index) => roles.slice(index + 1).map(group => `${group} to ${member}`)),
  ),
  tables: fc.tuple(table, table, table),
  application: role,
});

function scriptOf(given: typeof database extends fc.Arbitrary<infer Value> ? Value : never): string {
  return [
    ...roles.map((name, index) => `create role ${name} login ${given.attributes[index]}`),
    ...given.memberships.map(each => `grant ${each}`),
    ...given.tables.flatMap(({owner, security, policy, grants, definer, caller}, index) => {
      const name = tables[index];
      return [
        `create table ${name} as select generate_series(1, 9) as id; alter table ${name} owner to ${owner}`,
        `create policy few on ${name} to ${policy} using (id < 4)`,
        ...(security === '' ? [] : [`alter table ${name} enable row level security, ${security} row level security`]),
        ...grants.map(([privilege, to]) => `grant ${privilege} on ${name} to ${to}`),
        `create function f_${name}() returns bigint language sql security definer as 'select count(*) from ${name}'`,
        `alter function f_${name} owner to ${definer}; revoke all on function f_${name} from public`,
        `grant execute on function f_${name} to ${caller}`,
        `create view v_${name} as table ${name}; alter view v_${name} owner to ${definer}; grant select on v_${name} to ${caller}`,
      ];
    }),
  ].join(';\n');
}

const questions = tables
  .flatMap(name => [
    `select count(*) from ${name}`,
    `select f_${name}()`,
    `select count(*) from v_${name}`,
    `insert into ${name} values (7)`,
  ])
  .map(question => `begin; select '${question}'; ${question}; rollback;`)
  .join('\n');

function answers(server: LocalServer, name: string, user: string): string {
  return server.run(['sh', '-c', `psql -XAtq -v VERBOSITY=sqlstate ${name} 2>&1`], questions, user);
}

const emptied = (name: string) => `drop database if exists ${name} with (force);
  select format('drop role %I', rolname) from pg_roles where oid > 16383 \\gexec`;

test.skipIf(programs === undefined)(
  'with random roles, grants and policies, the application gets the same answers after an import',
  {timeout: 1_800_000},
  async () => {
    const [source, target] = await Promise.all([localServer(programs ?? ''), localServer(programs ?? '')]);
    onTestFinished(async () => void (await Promise.all([source.close(), target.close()])));
    const property = fc.asyncProperty(database, async given => {
      source.sql('postgres', `${emptied('shop')}\ncreate database shop`);
      source.sql('shop', scriptOf(given));
      target.sql('postgres', `${emptied('orders')}\ncreate role orders login; create database orders owner orders`);
      const {prepare, copy, close} = localWorkplace(target);
      try {
        const prepared = await prepare(source.login('shop'), {role: given.application});
        // This is the only refusal that such a database can get.
        expect(prepared.rehearsal.losses.filter(each => !each.endsWith('in a superuser'))).toEqual([]);
        fc.pre(prepared.rehearsal.losses.length === 0);
        await copy(prepared);
      } finally {
        close();
      }
      expect(answers(target, 'orders', 'orders')).toBe(answers(source, 'shop', given.application));
    });
    await fc.assert(property, {numRuns: Number(process.env.PGAF_SEEDS ?? 3), endOnFailure: true});
  },
);
