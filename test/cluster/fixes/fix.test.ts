import {expect, test} from 'vitest';
import {actionKind} from '../../../source/actions/registry.ts';
import {readRequest} from '../../../source/actions/usage.ts';
import {
  actionForms,
  advice,
  asConditional,
  asSentence,
  fixAction,
  fixCommand,
  formatFix,
  inspectionCommand,
  joinFixes,
  stepsOfFix,
} from '../../../source/cluster/fixes/fix.ts';

test.each([
  [[fixAction('container-start', 'pg_node2')], ':container start pg_node2'],
  [[fixAction('set-priority', 'pg_node2', {value: 0})], ':set pg_node2 priority 0'],
  [[fixAction('reclone', 'N', {options: ['delete-first'], isForced: true})], ':force reclone N --delete-first'],
  [advice`Restart it, ${fixCommand('vm2', 'docker restart db')}`, 'Restart it, on vm2: docker restart db'],
  [advice`${fixCommand('vm2', 'docker start db')}. Then wait`, 'On vm2: docker start db. Then wait'],
  [advice`Wait. ${fixCommand(undefined, 'docker start db')}`, 'Wait. On its host: docker start db'],
  [asSentence(advice`bring ${'vm2'} back`), 'Bring vm2 back'],
  [asSentence('ssh_config has the command'), 'ssh_config has the command'],
  [joinFixes(['repair vm2', [fixAction('switchover')], 'repair vm2'], '; or '), 'repair vm2; or :switchover'],
  ['Wait', 'Wait'],
])('the fix %j is formatted as "%s"', (fix, text) => expect(formatFix(fix)).toBe(text));

test('a conditional fix is marked as such, and a read-only command stays read-only', () => {
  const fix = asConditional(advice`${inspectionCommand('vm2', 'docker logs db')}, then ${fixAction('reclone', 'db')}`);
  expect(stepsOfFix(fix).map(({use}) => use)).toEqual(['look', 'case']);
});

test.each(Object.entries(actionForms))('%s is typed as its action expects it: %s', (id, form) => {
  const kind = actionKind(id);
  const words = form.replace(/ N$/, ' 1').split(' ');
  expect(kind).not.toBe(undefined);
  expect(readRequest(words, new Map(), kind === undefined ? [] : [kind])).toMatchObject({ok: true});
});
