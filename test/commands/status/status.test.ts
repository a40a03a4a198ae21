import {expect, test} from 'vitest';
import {conditionOf} from '../../../source/commands/status/status.ts';
import {statusText} from '../../../source/commands/status/status-text.ts';
import {play} from '../../cluster/play.ts';

test('--changes prints a handful of changes after the primary is killed, and none while only time passes', () => {
  const conditions = play(['10 kill pg_node1'], 90).map(conditionOf);
  const changes = conditions.filter((condition, index) => condition !== conditions[index - 1]);
  expect(new Set(conditions.slice(0, 9)).size).toBe(1);
  expect(changes.length).toBeGreaterThan(2);
  expect(changes.length).toBeLessThan(20);
});

test('the table of nodes fits a terminal of 80 columns, also during a failover', () => {
  for (const {snapshot, ...assessment} of play(['10 kill pg_node1'], 60)) {
    const widthOf = (width?: number) => {
      const table = statusText(snapshot, assessment, width)
        .split('\n')
        .filter(line => /^ {2}(?:NODE|pg_node\d) /.test(line));
      expect(table).toHaveLength(4);
      expect(table[0]).toMatch(/NODE +ROLE +HEALTH .*LAG/);
      return Math.max(...table.map(line => line.length));
    };
    expect(widthOf(80)).toBeLessThanOrEqual(80);
    expect(widthOf()).toBeGreaterThan(80);
  }
});
