import {existsSync, readFileSync} from 'node:fs';
import {parseCLI, startVitest} from 'vitest/node';
import {installPackages} from '../test/lab/machines/packages.ts';
import {postgresOfDebian} from '../test/lab/suite.ts';
import type {Project, TestFile} from '../test/suites.ts';
import {endWithChildren} from './end-with-children.ts';
import {batchesOf, installsPrograms, mustRunEveryTest, selectTests} from './select-tests.ts';

/**
 * Runs the tests: `node scripts/test.ts COMMAND [names of parts, parts of paths, and options of vitest]`. COMMAND is the name of the npm script. The lab needs root on
 * Debian with network namespaces. Elsewhere `npm test -- WORDS` leaves out its tests and says so; for the other commands that is a failure.
 */
const [command = 'test', ...argv] = process.argv.slice(2);
const {filter: words, options} = parseCLI(['vitest', ...argv]);
const selection = selectTests(command, words);
if ('refusal' in selection) {
  console.error(selection.refusal);
  process.exit(64);
}
const onLab: readonly Project[] = ['journey', 'lab', 'own-lab'];
const needsLab = selection.parts.some(({files}) => files.some(({project}) => onLab.includes(project)));
const labMissing = needsLab ? reasonWithoutLab() : undefined;
if (labMissing !== undefined && (process.env.CI === 'true' || command !== 'test')) {
  console.error(`The lab tests cannot run here: ${labMissing}.`);
  process.exit(1);
}
/** The rounds run one after the other. An idle lab uses half a core, so no lab runs beside other tests, and at most two labs run at a time. */
const rounds: readonly (readonly Project[])[] = [
  ['unit', 'programs', 'robot'],
  ...(labMissing === undefined ? onLab.map(project => [project]) : []),
];

endWithChildren();
if (command === 'test:all' || command === 'test:soak') process.env.PGAF_THOROUGH = '1';
// Tests of programs skip what is missing. Root on Debian gets all of it, before the first of them looks.
const hasAllPrograms = installsPrograms(command) && reasonWithoutLab() === undefined;
if (hasAllPrograms) {
  const major = postgresOfDebian(readFileSync('/etc/debian_version', 'utf8'));
  await installPackages(console.log, [
    ['pg_ctlcluster', 'postgresql'],
    [`/usr/share/postgresql/${major}/extension/pgautofailover.control`, `postgresql-${major}-auto-failover`],
    [`/usr/share/postgresql/${major}/extension/pg_cron.control`, `postgresql-${major}-cron`],
    ['zsh', 'zsh'],
    ['busybox', 'busybox'],
    ['less', 'less'],
    ['zstd', 'zstd'],
    ['pgbackrest', 'pgbackrest'],
    ['systemd-analyze', 'systemd'],
    ['shellcheck', 'shellcheck'],
  ]);
}

const counts = {passed: 0, failed: 0};
const skipped: string[] = [];
/** Failures are repeated at the end, where people start to read a long log. */
const failures: string[] = [];
const times: string[] = [];
const usualJourney = process.env.PGAF_JOURNEY ?? '';
for (const {name, files, journey = usualJourney} of selection.parts) {
  process.env.PGAF_JOURNEY = journey;
  const startedAt = Date.now();
  for (const projects of rounds) {
    const chosen = files.filter(({project}) => projects.includes(project));
    for (const batch of batchesOf(chosen)) await runRound(name, batch);
  }
  times.push(`${name} took ${((Date.now() - startedAt) / 60_000).toFixed(1)} min`);
  if (selection.parts.length > 1) console.log(times.at(-1));
}

for (const failure of failures) console.log(`FAILED ${failure}`);
if (labMissing !== undefined) console.error(`\nWARNING: THE LAB TESTS DID NOT RUN: ${labMissing}.\n`);
console.log(times.join('\n'));
console.log(`${counts.passed} passed, ${Math.max(counts.failed, failures.length)} failed, ${skipped.length} skipped`);
process.exit(failures.length > 0 || counts.passed === 0 ? 1 : 0);

async function runRound(name: string, chosen: readonly TestFile[]): Promise<void> {
  const projects = [...new Set(chosen.map(({project}) => project))];
  const paths = chosen.map(({path}) => path);
  console.log(`Running ${name}: ${projects.join(', ')} ...`);
  const before = failures.length;
  const vitest = await startVitest('test', paths, {...options, run: true, watch: false, project: projects});
  const files = vitest.state.getFiles();
  const skippedBefore = skipped.length;
  for (const file of files) count(file, file.name);
  // After a failure, the tests that depend on it are skipped too.
  if (failures.length === before && hasAllPrograms && mustRunEveryTest(command, options.testNamePattern))
    failures.push(
      ...skipped.slice(skippedBefore).map(path => `${path}\n  it was skipped: install the program that it needs`),
    );
  for (const error of vitest.state.getUnhandledErrors()) failures.push(`outside a test: ${withCauses(error)}`);
  for (const file of files)
    if (file.result === undefined || file.result.state === 'run') failures.push(`${file.name} did not end`);
  if (files.length < paths.length) failures.push(`${name}: only ${files.length} of ${paths.length} files have run`);
  if (failures.length === before && files.some(file => file.result?.state === 'fail'))
    failures.push(`${name}: a file has failed`);
  await vitest.close();
}

type Task = {
  name: string;
  type: string;
  result?: {state?: string; errors?: {message?: string}[] | undefined} | undefined;
  tasks?: Task[];
};

function count(task: Task, path: string): void {
  const isFailed = task.result?.state === 'fail';
  const errors = task.result?.errors ?? [];
  if (isFailed && (task.tasks === undefined || errors.length > 0)) {
    failures.push([path, ...errors.map(messageOf)].join('\n  '));
  }
  if (task.tasks !== undefined) for (const child of task.tasks) count(child, `${path} > ${child.name}`);
  else if (task.result?.state === 'pass') counts.passed += 1;
  else if (isFailed) counts.failed += 1;
  else skipped.push(path);
}

/** When a worker has exited, only the `cause` of the error reports it. */
function withCauses(error: unknown): string {
  const cause = typeof error === 'object' && error !== null && 'cause' in error ? error.cause : undefined;
  return cause === undefined ? messageOf(error) : `${messageOf(error)}\n  ${withCauses(cause)}`;
}

function messageOf(error: unknown): string {
  const message =
    typeof error === 'object' && error !== null && 'message' in error ? String(error.message) : String(error);
  return message.length > 1000 ? `${message.slice(0, 1000)}…` : message;
}

function reasonWithoutLab(): string | undefined {
  if (process.platform !== 'linux' || !existsSync('/etc/debian_version')) return 'this is not Debian';
  if (process.getuid?.() !== 0) return 'not root';
  return undefined;
}
