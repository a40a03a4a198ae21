import {expect, test} from 'vitest';
import {actionKind} from '../../../source/actions/registry.ts';
import {readRequest} from '../../../source/actions/usage.ts';
import {
  actionForms,
  actionMove,
  advice,
  asSentence,
  inCase,
  inspectMove,
  joinRemedies,
  movesOf,
  onHost,
  remedyText,
} from '../../../source/cluster/remedies/remedy.ts';

test.each([
  [[actionMove('container-start', 'pg_node2')], ':container start pg_node2'],
  [[actionMove('set-priority', 'pg_node2', {value: 0})], ':set pg_node2 priority 0'],
  [[actionMove('drop', 'N', {options: ['lost'], isForced: true})], ':force drop N --lost'],
  [advice`Restart it, ${onHost('vm2', 'docker restart db')}`, 'Restart it, on vm2: docker restart db'],
  [advice`${onHost('vm2', 'docker start db')}. Then wait`, 'On vm2: docker start db. Then wait'],
  [advice`Wait. ${onHost(undefined, 'docker start db')}`, 'Wait. On its host: docker start db'],
  [asSentence(advice`bring ${'vm2'} back`), 'Bring vm2 back'],
  [asSentence('ssh_config has the command'), 'ssh_config has the command'],
  [joinRemedies(['repair vm2', [actionMove('switchover')], 'repair vm2'], '; or '), 'repair vm2; or :switchover'],
  ['Wait', 'Wait'],
])('%j reads as "%s"', (remedy, text) => expect(remedyText(remedy)).toBe(text));

test('what is right in one case only says so, and what only shows something stays that', () => {
  const remedy = inCase(advice`${inspectMove('vm2', 'docker logs db')}, then ${actionMove('reclone', 'db')}`);
  expect(movesOf(remedy).map(({use}) => use)).toEqual(['look', 'case']);
});

test.each(Object.entries(actionForms))('%s is typed as its action expects it: %s', (id, form) => {
  const kind = actionKind(id);
  const words = form.replace(/ N$/, ' 1').split(' ');
  expect(kind).not.toBe(undefined);
  expect(readRequest(words, new Map(), kind === undefined ? [] : [kind])).toMatchObject({ok: true});
});
