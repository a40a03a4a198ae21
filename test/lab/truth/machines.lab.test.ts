import {describe, expect, it} from 'vitest';
import {builtProgram} from '../program/built-program.ts';
import {labOfShape} from '../shared-lab.ts';
import {machineTroubles, networkTroubles} from './machine-troubles.ts';
import {namesCauses} from './names-causes.ts';
import {plannedWork, watchWork} from './planned-work.ts';

const minutes = 60_000;

describe('on a real cluster, beside an application that writes', () => {
  const lab = labOfShape('three');

  it.each(plannedWork)(
    'raises no alarm during $name',
    async work => {
      const {alarms, story} = await watchWork(lab(), work, await builtProgram(console.error));
      expect(alarms, story.join('\n')).toEqual([]);
    },
    15 * minutes,
  );

  namesCauses(lab, [...machineTroubles, ...networkTroubles]);
});
