import {sharedLab} from '../lab/shared-lab.ts';
import {undoesAccidents} from './accidents.ts';

const lab = await sharedLab();

undoesAccidents(() => lab);
