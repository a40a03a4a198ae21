import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import type {Situation} from '../../source/actions/action.ts';
import {actionKinds} from '../../source/actions/registry.ts';
import {openAction} from '../../source/actions/run/action-run.ts';
import {assess} from '../../source/cluster/assess.ts';
import {literal} from '../../source/text/quoting.ts';
import {runsOf} from '../effort.ts';
import {frameText} from '../screens/fixtures/frame-text.tsx';
import {consoleState} from '../screens/fixtures/states.ts';
import {at, host, monitorNode, snapshot, withNodes} from '../snapshots/snapshot.ts';
import {requestOf} from './request-of.ts';

/** Names that nobody should choose, but that a monitor can return. */
const names = fc
  .oneof(
    fc.string({minLength: 1, maxLength: 30}),
    fc.constantFrom(
      "a'b",
      '$(reboot)',
      '`id`',
      '"; drop table node; --',
      'a\nb',
      '\u001B[2J',
      'ü\u202Ename',
      '\\',
      "\\'",
      '--force',
      'a b',
    ),
  )
  .filter(name => name.trim() !== '' && !/^pg_node[123]$/.test(name));

/** Node 2 has this name on the monitor, and another one in the configuration. */
function situation(name: string, formation: string): Situation {
  const seen = {
    ...withNodes([monitorNode(1), monitorNode(2, {name}), monitorNode(3)]),
    hosts: [host(1), host(2), host(3)],
  };
  const named = {...seen, cluster: {...snapshot().cluster, formation}};
  return {snapshot: named, assessment: assess(named, at), now: at, docker: new Map()};
}

describe.each(actionKinds.map(kind => [kind.id, kind] as const))('hostile names in %s', (_, kind) => {
  test('keeps a hostile name one word of the command, or one literal of its SQL', async () => {
    await fc.assert(
      fc.property(names, names, (name, formation) => {
        const plain = kind.of(requestOf(kind, 'NAMEOFNODE')).plan(situation('NAMEOFNODE', 'NAMEOFFORMATION')).steps;
        const steps = kind.of(requestOf(kind, name)).plan(situation(name, formation)).steps;
        // The commands are exactly those for a harmless name, with the same number of arguments.
        expect(steps.map(step => step.argv)).toEqual(
          plain.map(step =>
            (step.argv ?? []).map(word =>
              word.includes('"NAMEOFNODE"')
                ? word.replace(/'(.*)'/, (_, json) => literal(json.replace('"NAMEOFNODE"', () => JSON.stringify(name))))
                : word.includes("'NAMEOF")
                  ? word
                      .replace("'NAMEOFNODE'", () => literal(name))
                      .replace("'NAMEOFFORMATION'", () => literal(formation))
                  : word.replace('NAMEOFNODE', () => name).replace('NAMEOFFORMATION', () => formation),
            ),
          ),
        );
      }),
      {numRuns: runsOf(60)},
    );
  });

  test('draws a hostile name without its control characters', async () => {
    await fc.assert(
      fc.property(names, name => {
        const of = situation(name, 'default');
        const state = consoleState(of.snapshot, of.assessment, {
          screens: [{name: 'action'}],
          action: openAction(kind.of(requestOf(kind, name)), of),
        });
        expect(frameText(state, {columns: 120, rows: 35})).not.toMatch(/[\u0000-\u0009\u000B-\u001F\u007F\u202E]/);
      }),
      {numRuns: runsOf(30)},
    );
  });
});

test('an SQL literal reads back as the original text', async () => {
  await fc.assert(
    fc.property(fc.string(), text => {
      const sql = literal(text);
      const escaped = sql.startsWith('E');
      const inside = sql.slice(escaped ? 2 : 1, -1).replaceAll("''", "'");
      expect(escaped ? inside.replaceAll('\\\\', '\\') : inside).toBe(text);
      // No quote inside the literal ends it early.
      expect(sql.slice(escaped ? 2 : 1, -1).replaceAll("''", '')).not.toContain("'");
    }),
  );
});
