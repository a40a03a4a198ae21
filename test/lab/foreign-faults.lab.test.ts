import {followsAdvice} from './advice-on-any-cluster.ts';
import {behavesAsLab} from './any-cluster.ts';
import {labOfShape} from './shared-lab.ts';

const lab = labOfShape('foreign');

behavesAsLab(lab);
followsAdvice(lab);
