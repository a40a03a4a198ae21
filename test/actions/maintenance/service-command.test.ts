import {expect, it} from 'vitest';
import {serviceCommand} from '../../../source/actions/maintenance/service-command.ts';

it.each([
  ['2.0', 'do'],
  ['2.2', 'do'],
  ['2.3', 'manual'],
  ['2.10', 'manual'],
  ['3.0', 'manual'],
])('the command that restarts a service of pg_autoctl %s is below `%s`', (version, word) => {
  expect(serviceCommand({version})).toEqual(['pg_autoctl', word, 'service']);
});
