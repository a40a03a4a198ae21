import {expect, test} from 'vitest';
import {fittingColumns} from '../../../source/screens/cluster/node-columns.ts';
import {node} from '../fixtures/assessments.ts';

const headers = (columns: number, names: (id: number) => {name?: string; host?: string}) =>
  fittingColumns(
    [1, 2, 3].map(id => node(id, names(id))),
    columns,
  ).map(({header}) => header.trim());
const ubuntu = (id: number) => `ubuntu24.04-${id}`;

test('80 columns have the role, the health, the LSN and the lag, also with long names', () => {
  const wanted = expect.arrayContaining(['NODE', 'ROLE', 'HEALTH', 'LSN', 'LAG']);
  expect(headers(80, id => ({host: ubuntu(id)}))).toEqual(wanted);
  expect(headers(80, id => ({name: ubuntu(id), host: ubuntu(id)}))).toEqual(wanted);
});

test('80 columns have DISK beside shortened names of hosts', () => {
  expect(headers(80, id => ({host: ubuntu(id)})).join(' ')).toBe('NODE ROLE HEALTH LSN LAG DISK HOST');
});

test('at 80 columns, the LSN is shortened before the host is left out', () => {
  expect(headers(80, id => ({name: `shop-database-${id}`, host: `vm${id}`}))).toEqual(
    expect.arrayContaining(['LSN', 'HOST']),
  );
});

test('120 columns add the clients, and the CPU, memory and disk of the VM', () => {
  expect(headers(120, id => ({host: ubuntu(id)})).join(' ')).toBe(
    'NODE ROLE HEALTH TLI LSN LAG SYNC CLIENTS CPU MEM DISK HOST',
  );
});

test('the health is a column at every width', () => {
  for (let columns = 40; columns <= 240; columns += 1)
    expect(headers(columns, id => ({name: ubuntu(id)}))).toContain('HEALTH');
});
