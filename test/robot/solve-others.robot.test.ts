import {scenarios} from '../../source/simulator/scenarios/scenarios.ts';
import {closeRobotsAfterEach} from './driver/close-robots.ts';
import {mainCases, solves} from './solved-scenarios.ts';

const broken = scenarios.filter(({steps}) => steps.length > 0).map(({name}) => name);
const without = (names: readonly string[]) => broken.filter(name => !names.includes(name));

closeRobotsAfterEach();
solves({scenarios: without(mainCases.scenarios), drills: without(mainCases.drills)});
