import {afterAll, afterEach, beforeAll, expect, it} from 'vitest';
import {writeTables} from '../../../scripts/readme-tables.ts';
import {expectToSettle} from '../expect-to-settle.ts';
import type {Lab} from '../lab.ts';
import {builtProgram} from '../program/built-program.ts';
import {measure} from './measure.ts';
import {keepResults} from './results.ts';
import type {Trouble} from './trouble.ts';

const minutes = 60_000;

/** Makes each failure on a lab, beside an application that writes, and judges the verdict. The times go into docs/findings.md. */
export function namesCauses(lab: () => Lab, troubles: readonly Trouble[]): void {
  let program = '';

  beforeAll(async () => {
    program = await builtProgram(console.error);
  });

  afterEach(() => expectToSettle(lab()));
  afterAll(() => writeTables());

  it.each(troubles)(
    'names the cause first, and is right about writes, when $name',
    async trouble => {
      const result = await measure(lab(), trouble, program);
      keepResults([result]);
      const story = result.story.join('\n');
      expect(result.shownAfter, story).not.toBeNull();
      expect(result.shownAfter, story).toBeLessThanOrEqual(trouble.known ?? 10);
      // A console cannot know of a fault before its next readings.
      expect(result.longestWrong, story).toBeLessThanOrEqual(3);
      expect(result.clearedAfter, story).not.toBeNull();
    },
    8 * minutes,
  );
}
