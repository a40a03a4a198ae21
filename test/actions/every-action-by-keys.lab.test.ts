import {sharedLab} from '../lab/shared-lab.ts';
import {runsEveryAction} from './every-action.ts';

runsEveryAction(await sharedLab());
