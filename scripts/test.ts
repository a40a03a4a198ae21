import {existsSync} from 'node:fs';
import {createVitest, parseCLI, startVitest} from 'vitest/node';
import {endWithChildren} from './end-with-children.ts';

/**
 * Runs the tests: `node scripts/test.ts [--quick] [files and options of vitest]`. --quick leaves out what starts a server or needs a terminal. The lab
 * needs root on Debian with network namespaces; elsewhere its tests are left out and the run says so. In CI a lab that cannot run is a
 * failure.
 */
const isQuick = process.argv[2] === '--quick';
const {filter: filters, options} = parseCLI(['vitest', ...process.argv.slice(isQuick ? 3 : 2)]);
const labMissing = isQuick ? undefined : reasonWithoutLab();
/** The rounds run one after the other. An idle lab uses half a core, so no lab runs beside other tests, and at most two labs run at a time. */
const rounds = isQuick
  ? [['unit']]
  : labMissing === undefined
    ? [['unit', 'programs', 'robot'], ['lab'], ['own-lab']]
    : [['unit', 'programs', 'robot']];
if (labMissing !== undefined && process.env.CI === 'true') {
  console.error(`The lab tests cannot run here: ${labMissing}. In CI that is a failure.`);
  process.exit(1);
}

endWithChildren();

// A file that is named on the command line runs all its tests, not only the short selection.
if (filters.length === 0) process.env.PGAF_SHORT_LABS = '1';

const counts = {passed: 0, failed: 0, skipped: 0};
/** Failures are repeated at the end, where people start to read a long log. */
const failures: string[] = [];
let failedToRun = false;
for (const project of rounds) {
  if (filters.length > 0 && !(await hasFiles(project))) continue;
  console.log(`Running ${project.join(', ')} ...`);
  const vitest = await startVitest('test', filters, {...options, run: true, watch: false, project});
  const files = vitest.state.getFiles();
  for (const file of files) count(file, file.name);
  for (const error of vitest.state.getUnhandledErrors()) failures.push(`outside a test: ${withCauses(error)}`);
  for (const file of files)
    if (file.result === undefined || file.result.state === 'run') failures.push(`${file.name} did not end`);
  failedToRun ||=
    vitest.state.getCountOfFailedTests() > 0 ||
    vitest.state.getUnhandledErrors().length > 0 ||
    files.some(file => file.result?.state === 'fail');
  await vitest.close();
}

if (counts.passed + counts.failed + counts.skipped === 0 && filters.length > 0)
  failures.push(`no test ran for: ${filters.join(' ')}`);
for (const failure of failures) console.log(`FAILED ${failure}`);
if (labMissing !== undefined) console.error(`\nWARNING: THE LAB TESTS DID NOT RUN: ${labMissing}.\n`);
console.log(
  `${counts.passed} passed, ${Math.max(counts.failed, failedToRun ? 1 : 0)} failed, ${counts.skipped} skipped`,
);
process.exit(failedToRun || counts.passed === 0 ? 1 : 0);

/** Whether a filter matches a file of these projects. Without one, vitest would print all patterns of each project. */
async function hasFiles(project: string[]): Promise<boolean> {
  const vitest = await createVitest('test', {watch: false, project});
  const files = await vitest.globTestSpecifications(filters);
  await vitest.close();
  return files.length > 0;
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
  else counts.skipped += 1;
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
