import {describe} from 'vitest';
import {labOfShape} from '../shared-lab.ts';
import {machineTroubles, networkTroubles} from './machine-troubles.ts';
import {namesCauses} from './names-causes.ts';
import {troubles} from './troubles.ts';

describe('on a real cluster, beside an application that writes', () => {
  const ofMachines = [...machineTroubles, ...networkTroubles];
  namesCauses(
    labOfShape('three'),
    troubles.filter(trouble => !ofMachines.includes(trouble)),
  );
});
