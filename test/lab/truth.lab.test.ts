import {afterAll, beforeAll, describe, expect, it} from 'vitest';
import {writeFindingsPage} from '../../scripts/findings-page.ts';
import {builtProgram} from './program/built-program.ts';
import {labOfShape} from './shared-lab.ts';
import {measure} from './truth/measure.ts';
import {plannedWork, watchWork} from './truth/planned-work.ts';
import {keepResults} from './truth/results.ts';
import {troubles} from './truth/troubles.ts';

const minutes = 60_000;

describe('on a real cluster, beside an application that writes', () => {
  const lab = labOfShape('three');
  let program = '';

  beforeAll(async () => {
    program = await builtProgram(console.error);
  });

  afterAll(async () => {
    writeFindingsPage();
    await lab().restore();
  });

  it.each(plannedWork)(
    'raises no alarm during $name',
    async work => {
      const {alarms, story} = await watchWork(lab(), work, program);
      expect(alarms, story.join('\n')).toEqual([]);
    },
    15 * minutes,
  );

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
});
