import {nightJobs} from '../test/suites.ts';

// The workflow of the night reads its jobs from this line.
console.log(`files=${JSON.stringify(nightJobs())}`);
