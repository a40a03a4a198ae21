import {readdirSync, readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {entriesOf, told} from './read-entries.ts';

const folder = new URL('samples/', import.meta.url);
const expected: Readonly<Record<string, readonly string[]>> = {
  'autoctl.txt': ['info', 'info', 'info', 'warning', 'error', 'fatal'],
  'csvlog.csv': ['info', 'error'],
  'docker.txt': ['info', 'info', 'error'],
  'jsonlog.txt': ['info', 'error'],
  'postgres.txt': ['info', 'error', 'error', 'warning'],
};

test.each(readdirSync(folder))('%s is read alike however it was saved', name => {
  const bytes = readFileSync(new URL(name, folder));
  const text = bytes.toString('utf8');
  const entries = entriesOf([bytes]);
  expect(entries.map(({level}) => level)).toEqual(expected[name]);
  const saved = {
    'with a byte-order mark': Buffer.from(`\ufeff${text}`),
    'as UTF-16': Buffer.from(`\ufeff${text}`, 'utf16le'),
    'with the line ends of Windows': Buffer.from(text.replaceAll('\n', '\r\n')),
    'without a line end': Buffer.from(text.trimEnd()),
    'with empty lines': Buffer.from(text.replaceAll(/\n(?=\d{4}-|\d\d:|\{)/g, '\n\n')),
  };
  for (const [how, same] of Object.entries(saved)) {
    expect(entriesOf([same]).map(told), how).toEqual(entries.map(told));
  }
});
