import {availableParallelism} from 'node:os';
import {defineConfig} from 'vitest/config';
import {BaseSequencer, type TestSpecification} from 'vitest/node';
import {ProgressReporter} from './scripts/progress-reporter.ts';
import {longLabFiles, shortLabs} from './test/lab/whole-labs.ts';

/** An idle lab uses half a core. With too few cores, keepers report late, and the monitor considers healthy nodes dead. */
const labsAtOnce = availableParallelism() >= 4 ? 2 : 1;

const standingLabs = process.env.PGAF_TEST_LAB?.split(',').length;

/** The longest files run first, so that no worker is left with one at the end. The contract needs a fresh lab, as it was recorded on one. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const inLabs = ['contract', 'members', 'interrupted', 'rebuild', 'actions', 'foreign', 'two'];
    const longest = [
      ...inLabs.map(name => `/${name}.lab.test.ts`),
      '/troubled-life.test.ts',
      '/advice.test.ts',
      '/bare.test.ts',
    ];
    const rank = ({moduleId}: TestSpecification) => (longest.some(name => moduleId.endsWith(name)) ? 0 : 1);
    const order = ({project}: TestSpecification) => project.config.sequence.groupOrder;
    return (await super.sort(files)).toSorted((a, b) => order(a) - order(b) || rank(a) - rank(b));
  }
}

/** This timeout only ends a test that hangs. It is long, because it costs nothing when tests pass, and a machine may be slow or busy. */
const patienceMs = 300_000;

/** Tests that start servers, terminals or shell scripts, and the longest ones: they take most of the time. */
const startPrograms = [
  'test/{ssh,install,robot,simulator/embedded,simulator/host-server}/**',
  'test/**/*-embedded.test.ts',
  'test/{screens/hold-still,screens/rows-fit,terminal/terminal,simulator/troubled-life,advice/advice,advice/host-dies,actions/run/host-dies}.test.ts',
  'test/{monitor/monitor,postgres/postgres,contract/contract,logs/sources/postgres-files,logs/sources/damaged-log,logs/sources/tar-archive,triage/sources/read-sources}.test.ts',
  'test/{console/bootstrap/bootstrap-page,application/application-page,commands/act/act-cut-off,bootstrap/apply/container-scripts,bootstrap/apply/host-scripts,bootstrap/files/gate-script}.test.ts',
];

/** Tests that count every timer of their process. In a shared worker, a deadline that another file has set would be counted too. */
const countTimers = ['test/console/bootstrap/survey-progress.test.ts'];

/** Lab tests on clusters of another kind than the shared one. */
const raiseOwnLabs = [
  'test/lab/*.lab.test.ts',
  'test/actions/primary/stuck-election.lab.test.ts',
  'test/backup/*.lab.test.ts',
  'test/bootstrap/{bootstrap,interrupted,quick-failover,rebuild,released,ubuntu}.lab.test.ts',
  'test/router/{rules,own-router}.lab.test.ts',
];

/**
 * unit: tests that start no program, which is all of `npm run test:quick`; programs: servers on loopback, shells, terminals; robot: the built console in
 * a PTY; lab: the real cluster, a lab for each worker; own-lab: files that start their own lab.
 */
export default defineConfig({
  test: {
    // `--reporter=verbose` lists every test with its time.
    reporters: [new ProgressReporter(), 'minimal'],
    sequence: {sequencer: LongestFirst},
    projects: [
      {
        test: {
          name: 'unit',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: ['test/**/*.{robot,lab}.test.{ts,tsx}', ...startPrograms, ...countTimers],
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
          include: [...startPrograms, ...countTimers].map(path =>
            path.endsWith('.ts') ? path : `${path}/*.test.{ts,tsx}`,
          ),
          exclude: ['test/**/*.{robot,lab}.test.{ts,tsx}'],
          testTimeout: patienceMs,
          hookTimeout: patienceMs,
          maxWorkers: '100%',
          sequence: {groupOrder: 0},
        },
      },
      {
        test: {
          name: 'robot',
          include: ['test/**/*.robot.test.ts'],
          testTimeout: patienceMs,
          hookTimeout: patienceMs,
          maxWorkers: 2,
          sequence: {groupOrder: 1},
        },
      },
      {
        test: {
          name: 'lab',
          include: ['test/**/*.lab.test.ts'],
          exclude: shortLabs ? [...raiseOwnLabs, ...longLabFiles] : raiseOwnLabs,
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
          include: raiseOwnLabs,
          exclude: shortLabs ? longLabFiles : [],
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
