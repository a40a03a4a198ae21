import {closeRobotsAfterEach} from './driver/close-robots.ts';
import {mainCases, solves} from './solved-scenarios.ts';

closeRobotsAfterEach();
solves(mainCases);
