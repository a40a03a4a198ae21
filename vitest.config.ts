import {availableParallelism} from 'node:os';
import {fileURLToPath} from 'node:url';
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
    const ranks = new Map(files.map(({path, rank}) => [fileURLToPath(new URL(path, import.meta.url)), rank]));
    const rank = ({moduleId}: TestSpecification) => ranks.get(moduleId) ?? 0;
    const order = ({project}: TestSpecification) => project.config.sequence.groupOrder;
    const chapter = ({project, moduleId}: TestSpecification) => (project.name === 'journey' ? moduleId : '');
    return (await super.sort(specifications)).toSorted(
      (a, b) => order(a) - order(b) || rank(a) - rank(b) || chapter(a).localeCompare(chapter(b)),
    );
  }
}

/** This timeout only ends a test that hangs. It is long, because it costs nothing when tests pass, and a machine may be slow or busy. */
const patienceMs = 600_000;

const everyProject = {
  // Node loads the modules itself, which is quicker than vite's runner, and keeps their compiled code for the next worker and the built console.
  experimental: {viteModuleRunner: false, nodeLoader: false},
  execArgv: ['--import', new URL('test/load-tsx.ts', import.meta.url).href],
  env: {
    NODE_COMPILE_CACHE: fileURLToPath(new URL('node_modules/.cache/compiled', import.meta.url)),
    // React runs as it does in the built console.
    NODE_ENV: 'production',
  },
  // A failed comparison shows the whole value, such as the stderr beside an exit status.
  chaiConfig: {truncateThreshold: 4000},
  expect: {poll: {timeout: 60_000}},
  hookTimeout: patienceMs,
  testTimeout: patienceMs,
};

const local = {
  ...everyProject,
  // Their files leave nothing behind, so a worker need not load the same modules again for each.
  isolate: false,
  setupFiles: ['test/seed.ts', 'test/nothing-left.ts'],
  // About half of their time is waiting.
  maxWorkers: 2 * availableParallelism(),
  sequence: {groupOrder: 2},
};

const onLabs = {...everyProject, setupFiles: ['test/lab/keep-evidence.ts']};

/**
 * unit: quick tests that need no installed program, which is all of `npm run test:quick`; programs: servers on loopback, shells, terminals; robot: the built console in
 * a PTY; lab: the real cluster, a lab for each worker; own-lab: files that start their own lab.
 */
export default defineConfig({
  test: {
    // `--reporter=verbose` lists every test with its time.
    reporters: [new ProgressReporter(), 'minimal'],
    sequence: {sequencer: InListedOrder},
    projects: [
      // These only compute, and each further worker would load the same modules again.
      {
        test: {
          ...local,
          name: 'unit',
          include: filesOf('unit'),
          maxWorkers: availableParallelism(),
          sequence: {groupOrder: 1},
        },
      },
      {test: {...local, name: 'programs', include: filesOf('programs')}},
      {test: {...local, name: 'robot', include: filesOf('robot')}},
      {
        test: {
          ...onLabs,
          name: 'lab',
          include: filesOf('lab'),
          globalSetup: ['test/lab/global-setup.ts'],
          maxWorkers: standingLabs ?? labsAtOnce,
          sequence: {groupOrder: 3},
        },
      },
      {
        test: {
          ...onLabs,
          name: 'own-lab',
          include: filesOf('own-lab'),
          globalSetup: ['test/lab/standing-labs.ts'],
          maxWorkers: labsAtOnce,
          sequence: {groupOrder: 4},
        },
      },
      {
        test: {
          ...onLabs,
          name: 'journey',
          include: filesOf('journey'),
          globalSetup: ['test/journey/global-setup.ts'],
          // The chapters share one application, one console and one alert receiver.
          isolate: false,
          maxWorkers: 1,
          sequence: {groupOrder: 5},
        },
      },
    ],
  },
});
