import {availableParallelism} from 'node:os';
import {defineConfig} from 'vitest/config';
import {BaseSequencer, type TestSpecification} from 'vitest/node';
import {ProgressReporter} from './scripts/progress-reporter.ts';
import {type Project, testFiles} from './test/suites.ts';

/** An idle lab uses half a core. With too few cores, keepers report late, and the monitor considers healthy nodes dead. */
const labsAtOnce = availableParallelism() >= 4 ? 2 : 1;

const standingLabs = process.env.PGAF_TEST_LAB?.split(',').length;

const files = testFiles();
const filesOf = (name: Project) => files.filter(({project}) => project === name).map(({path}) => path);

/** Starts the files of each project in the order of test/suites.ts. */
class InListedOrder extends BaseSequencer {
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({moduleId}: TestSpecification) => files.find(({path}) => moduleId.endsWith(path))?.rank ?? 0;
    const order = ({project}: TestSpecification) => project.config.sequence.groupOrder;
    return (await super.sort(specifications)).toSorted((a, b) => order(a) - order(b) || rank(a) - rank(b));
  }
}

/** This timeout only ends a test that hangs. It is long, because it costs nothing when tests pass, and a machine may be slow or busy. */
const patienceMs = 300_000;

/**
 * unit: tests that start no program, which is all of `npm run test:quick`; programs: servers on loopback, shells, terminals; robot: the built console in
 * a PTY; lab: the real cluster, a lab for each worker; own-lab: files that start their own lab.
 */
export default defineConfig({
  test: {
    // `--reporter=verbose` lists every test with its time.
    reporters: [new ProgressReporter(), 'minimal'],
    sequence: {sequencer: InListedOrder},
    projects: [
      {
        test: {
          name: 'unit',
          include: filesOf('unit'),
          // These files leave nothing behind, so a worker need not load the same modules again for each.
          isolate: false,
          setupFiles: ['test/seed.ts', 'test/nothing-left.ts'],
          testTimeout: patienceMs,
          maxWorkers: '100%',
          sequence: {groupOrder: 0},
        },
      },
      {
        test: {
          name: 'programs',
          setupFiles: ['test/seed.ts'],
          include: filesOf('programs'),
          testTimeout: patienceMs,
          hookTimeout: patienceMs,
          maxWorkers: '100%',
          sequence: {groupOrder: 0},
        },
      },
      {
        test: {
          name: 'robot',
          include: filesOf('robot'),
          testTimeout: patienceMs,
          hookTimeout: patienceMs,
          maxWorkers: 2,
          sequence: {groupOrder: 1},
        },
      },
      {
        test: {
          name: 'lab',
          include: filesOf('lab'),
          globalSetup: ['test/lab/global-setup.ts'],
          testTimeout: 240_000,
          hookTimeout: 300_000,
          maxWorkers: standingLabs ?? labsAtOnce,
          sequence: {groupOrder: 2},
        },
      },
      {
        test: {
          name: 'own-lab',
          include: filesOf('own-lab'),
          globalSetup: ['test/lab/standing-labs.ts'],
          testTimeout: 240_000,
          hookTimeout: 300_000,
          maxWorkers: labsAtOnce,
          sequence: {groupOrder: 3},
        },
      },
    ],
  },
});
