import {labOfShape} from '../lab/shared-lab.ts';
import {undoesAccidents} from './accidents.ts';

undoesAccidents(labOfShape('three', 'trixie'));
