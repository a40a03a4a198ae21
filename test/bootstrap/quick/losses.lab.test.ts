import {afterEach, beforeAll, describe} from 'vitest';
import {setFailover} from '../../lab/program/failover.ts';
import {labOfShape} from '../../lab/shared-lab.ts';
import {failsOver} from './quick-lab.ts';

describe('three nodes with `failover: quick`', () => {
  const lab = labOfShape('three');
  beforeAll(() => setFailover(lab(), 'quick'));
  afterEach(() => lab().restore());

  failsOver(lab, 10);
});
