import {expect, test} from 'vitest';
import {type BootstrapEdit, extensionEdits, withEdits} from '../../source/config/bootstrap-edits.ts';
import {defaultBootstrap} from '../../source/config/configuration.ts';

const file = `# Ask Ann before you change this.
clusters:
  - name: shop            # production
    bootstrap:
      # Measured in May.
      parameters:
        work_mem: 8MB     # for the reports
        jit: off
      database: {name: shop, user: shop}    # the web shop

    hosts: [{name: vm1}]
`;

const edited = (edit: BootstrapEdit, text = file) => withEdits(text, 'shop', [edit]);

test.each<[string, BootstrapEdit, string, string]>([
  ['a new value', {path: ['parameters', 'work_mem'], value: '64MB'}, '8MB     #', '64MB #'],
  ['a new parameter', {path: ['parameters', 'a.b'], value: 'x: y'}, 'off\n', 'off\n        a.b: "x: y"\n'],
  ['a reset', {path: ['parameters', 'jit'], value: undefined}, '        jit: off\n', ''],
  [
    'an address',
    {path: ['database', 'from'], value: ['samenet', '::1']},
    'shop}    #',
    'shop, from: [samenet, ::1]} #',
  ],
  [
    'a database',
    {path: ['databases'], value: [{name: 'a'}]},
    'web shop\n',
    'web shop\n      databases:\n        - {name: a}\n',
  ],
])('%s changes only its own line, and keeps every comment', (_, edit, from, to) => {
  expect(edited(edit)).toBe(file.replace(from, to));
  expect(edited(edit, file.replaceAll('\n', '\r\n'))).toBe(file.replace(from, to).replaceAll('\n', '\r\n'));
});

test('a list keeps the comments of its entries', () => {
  const text = file.replace('      parameters:', '      extensions:\n        - citext # for logins\n$&');
  const [edit] = extensionEdits({...defaultBootstrap, extensions: ['citext']}, 'shop', ['citext', 'hstore']);
  expect(edited(edit ?? expect.fail(), text)).toBe(
    text.replace('logins\n', '$&        - {name: hstore, databases: [shop]}\n'),
  );
});

test('an extension of another database gets this one too', () => {
  const extensions = [{name: 'hstore', databases: ['wiki']}];
  expect(extensionEdits({...defaultBootstrap, extensions}, 'shop', ['hstore'])).toEqual([
    {path: ['extensions', 0, 'databases'], value: ['wiki', 'shop']},
  ]);
});

test('another indentation is rewritten, and stays valid', () => {
  const text = 'clusters:\n    -   name: shop # mine\n        bootstrap:\n            ssl: none\n';
  expect(edited({path: ['parameters', 'jit'], value: 'off'}, text)).toBe(
    'clusters:\n  - name: shop # mine\n    bootstrap:\n      ssl: none\n      parameters:\n        jit: off\n',
  );
});

test.each([
  ['without a bootstrap section', 'clusters: [{name: shop}]'],
  ['that shares the parameters with another cluster', file.replace('parameters:', 'parameters: &common')],
])('a file %s is not edited', (_, text) => {
  expect(edited({path: ['parameters', 'jit'], value: 'on'}, text)).toBeUndefined();
});
