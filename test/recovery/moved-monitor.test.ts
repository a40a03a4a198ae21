import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {parse} from 'yaml';
import {emptyNote, nextNoteText, parseClusterNote} from '../../source/cluster/readings/notes/cluster-note.ts';
import {withMonitorMoved} from '../../source/config/moved-monitor.ts';

const monitor = '        monitor: {container: pg_monitor, port: 6000} # not 5432\n';
const file = (onFirst: string, onSecond: string) => `# Our clusters
clusters:
  - name: shop
    hosts:
      - name: vm1
        node: {container: pg_node1}
${onFirst}      - name: vm3
        node: {container: pg_node3}
${onSecond}  - name: other
    hosts:
      - {name: vm1}
      - {name: vm3, monitor: {container: theirs}}
`;

test.each(['\n', '\r\n'])('only the monitor of that cluster moves, and comments and line ends %j stay', end => {
  const ended = (text: string) => text.replaceAll('\n', end);
  expect(withMonitorMoved(ended(file('', monitor)), 'shop', 'vm3', 'vm1')).toBe(ended(file(monitor, '')));
});

test('a file with a byte order mark, or in flow style, gets the change too', () => {
  const moved = withMonitorMoved(`\ufeff${file('', monitor)}`, 'other', 'vm3', 'vm1') ?? '';
  expect(parse(moved).clusters[1].hosts).toEqual([{name: 'vm1', monitor: {container: 'theirs'}}, {name: 'vm3'}]);
});

test('hosts that another cluster may share by an anchor stay as they are', () => {
  expect(withMonitorMoved(file('', monitor).replace('hosts:', 'hosts: &ours'), 'shop', 'vm3', 'vm1')).toBeUndefined();
});

test('the cluster note keeps any name, and other JSON never throws', async () => {
  const isKept = fc.property(fc.string({minLength: 1}), fc.jsonValue(), (node, other) => {
    const note = {...emptyNote, lost: [{node, address: node, at: 1, isCleared: false}]};
    expect(parseClusterNote(nextNoteText(note))).toEqual({...note, serial: 1});
    expect(parseClusterNote(JSON.stringify({format: 1, lost: other, outages: [other]}))?.isRecovering).toBe(false);
  });
  await fc.assert(isKept, {seed: 1});
});
