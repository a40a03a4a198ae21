import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {commands} from '../../source/commands/command-line/command-table.ts';
import {testFiles} from '../suites.ts';

const needNoCluster = ['help', 'demo', 'drill', 'scenarios', 'explain', 'config schema', 'completion'];

/** Lab files, the helpers that hold their tests, and the commands that they run to success. */
const runs: readonly {file: string; helper?: string; names: readonly string[]}[] = [
  {file: 'commands/on-call', names: ['', 'autoctl', 'shell', 'install-on', 'replay', 'events', 'report', 'repair']},
  {file: 'commands/on-call', names: ['backup', 'backup list', 'backup try']},
  {file: 'journey/04-working-import', names: ['import']},
  {file: 'journey/04-safety', names: ['backup fetch']},
  {file: 'commands/status/status', names: ['status']},
  {file: 'commands/config/config-check', names: ['config check']},
  {file: 'robot/lifeline', names: ['triage', 'logs']},
  {file: 'actions/sessions/sessions', names: ['sessions']},
  {file: 'lab/foreign', names: ['exec', 'psql']},
  {file: 'lab/foreign', helper: './program/config-init.ts', names: ['config init']},
  {file: 'backup/s3-15', helper: './s3-story.ts', names: ['serve', 'archive list', 'archive backup', 'archive try']},
  {file: 'bootstrap/rebuild', names: ['bootstrap', 'enable-tls', 'add-node', 'replace-node', 'rebuild-monitor']},
  {file: 'recovery/move-monitor', names: ['move-monitor']},
  {file: 'upgrade/lifecycle', helper: './lifecycle.ts', names: ['undo', 'upgrade', 'teardown', 'restore']},
  {file: 'upgrade/previous-release', names: ['audit', 'apply', 'update', 'connect']},
  {file: 'upgrade/previous-release', names: ['change-passwords', 'change-application-password']},
  {file: 'upgrade/previous-release', helper: '../recovery/recovery-lab.ts', names: ['recover']},
  // This file compares its audit log with the registry of actions, except for the next two.
  {file: 'actions/every-action-by-keys', helper: './every-action.ts', names: []},
  {file: 'router/router', names: ['renew-pools']},
  {file: 'lab/foreign', names: ['install-guard']},
];

const ofAll = testFiles().flatMap(({path, parts}) => (parts.some(({command}) => command === 'test:all') ? path : []));

test('every command that needs a cluster has a lab test', () => {
  const covered = [...needNoCluster, ...runs.flatMap(({names}) => names)];
  expect(Object.keys(commands).filter(name => !covered.includes(name))).toEqual([]);
});

test.each(runs)('`test:all` runs $file, which types $names', ({file, helper = '', names}) => {
  expect(ofAll).toContain(`test/${file}.lab.test.ts`);
  const url = new URL(`../${file}.lab.test.ts`, import.meta.url);
  expect(readFileSync(url, 'utf8')).toContain(helper);
  const text = readFileSync(new URL(helper, url), 'utf8');
  const forms = (name: string) =>
    name === '' ? ['openConsole('] : [`'${name.replaceAll(' ', "', '")}'`, `pgaf('${name} `];
  expect(names.filter(name => !forms(name).some(form => text.includes(form)))).toEqual([]);
});
