import {globSync} from 'node:fs';
import {matchesGlob} from 'node:path';
import {fileURLToPath} from 'node:url';

/** The project of vitest that runs a file. docs/development.md says what each one provides. */
export type Project = 'unit' | 'programs' | 'robot' | 'lab' | 'own-lab';

/** A command that runs the short tests of a file. `npm run test:all` runs all tests of every file. */
export type Command = 'test' | 'test:lab';

type Row = readonly [files: string, project: Project, suite: string, command?: Command];

/**
 * Where each test file runs. A pattern is a path below test/, without `.test.ts`. The first row that matches a file counts, and the files of a project
 * start in the order of the rows.
 */
const rows: readonly Row[] = [
  // The contract needs a fresh lab, because it was recorded on one.
  ['contract/contract.lab', 'lab', 'readings', 'test:lab'],
  ['robot/console.lab', 'lab', 'console', 'test'],
  ['actions/{actions,two-nodes}.lab', 'lab', 'actions', 'test:lab'],
  ['commands/act/act.lab', 'lab', 'actions'],
  ['actions/members/members.lab', 'lab', 'members'],
  ['actions/{mistakes/mistakes,sessions/sessions}.lab', 'lab', 'mistakes', 'test:lab'],
  ['actions/primary/stuck-election.lab', 'own-lab', 'elections'],
  ['cluster/application.lab', 'lab', 'application', 'test:lab'],
  ['lab/truth.lab', 'own-lab', 'truth'],
  ['{commands/config,commands/status,docker,logs,monitor,postgres}/**/*.lab', 'lab', 'readings', 'test:lab'],
  ['robot/{lifeline,session}.lab', 'lab', 'console', 'test:lab'],
  ['{robot/remote,robot/stalled-terminal,console/curves,triage/report}.lab', 'lab', 'console'],
  ['serve/metrics/prometheus.lab', 'lab', 'serve', 'test:lab'],
  ['lab/serve.lab', 'own-lab', 'serve'],
  ['serve/night-embedded', 'programs', 'serve'],
  ['bootstrap/files/carried-values.lab', 'lab', 'bootstrap', 'test:lab'],
  ['bootstrap/{bootstrap,ubuntu}.lab', 'own-lab', 'bootstrap'],
  ['bootstrap/interrupted.lab', 'own-lab', 'interrupted'],
  ['bootstrap/rebuild.lab', 'own-lab', 'rebuild'],
  ['bootstrap/released.lab', 'own-lab', 'released'],
  ['bootstrap/quick-failover.lab', 'own-lab', 'quick-failover'],
  ['backup/{backup,schedule}.lab', 'own-lab', 'backups'],
  ['backup/archiving.lab', 'own-lab', 'archiving'],
  ['router/router.lab', 'lab', 'routers', 'test:lab'],
  ['router/rules.lab', 'own-lab', 'routers', 'test:lab'],
  ['router/logins.lab', 'lab', 'routers'],
  ['router/own-router.lab', 'own-lab', 'routers'],
  ['router/outages.lab', 'lab', 'outages'],
  ['router/dead-peers.lab', 'lab', 'examples'],
  ['application/examples.lab', 'own-lab', 'examples'],
  ['lab/foreign.lab', 'own-lab', 'foreign', 'test:lab'],
  ['lab/two.lab', 'own-lab', 'two-nodes'],
  ['lab/{bridge,lab}.lab', 'own-lab', 'bridge'],

  ['robot/solve.robot', 'robot', 'scenarios', 'test'],
  ['install/documented-commands', 'programs', 'install', 'test'],
  ['**/*.robot', 'robot', 'local', 'test'],
  // The longest files start first, so that no worker is left with one at the end.
  ['{simulator/troubled-life,advice/advice,screens/hold-still,simulator/embedded/bare}', 'programs', 'local', 'test'],
  ['{ssh,install,robot,simulator/embedded,simulator/host-server}/**/*', 'programs', 'local', 'test'],
  ['**/*-embedded', 'programs', 'local', 'test'],
  ['{screens/rows-fit,terminal/terminal,advice/host-dies,actions/run/host-dies}', 'programs', 'local', 'test'],
  ['{monitor/monitor,postgres/postgres,contract/contract,triage/sources/read-sources}', 'programs', 'local', 'test'],
  ['logs/sources/{postgres-files,damaged-log,tar-archive}', 'programs', 'local', 'test'],
  ['{console/bootstrap/bootstrap-page,commands/act/act-cut-off}', 'programs', 'local', 'test'],
  ['bootstrap/{apply/container-scripts,apply/host-scripts,files/gate-script}', 'programs', 'local', 'test'],
  // This file counts every timer of its process, so it cannot share a worker.
  ['console/bootstrap/survey-progress', 'programs', 'local', 'test'],
  ['**/!(*.lab)', 'unit', 'local', 'test'],
];

/** A test file and where it runs. `rank` is the number of its row. */
export type TestFile = {path: string; project: Project; suite: string; command: Command | undefined; rank: number};

export const suiteNames: readonly string[] = [...new Set(rows.map(([, , suite]) => suite))].toSorted((one, other) =>
  one.localeCompare(other, 'en'),
);

/** All test files of the project. Throws if one has no row, because it would never run. */
export function testFiles(): readonly TestFile[] {
  const root = fileURLToPath(new URL('..', import.meta.url));
  return globSync('test/**/*.test.{ts,tsx}', {cwd: root}).map(placeOf);
}

export function placeOf(path: string): TestFile {
  const name = path.replace(/^test\/|\.test\.tsx?$/g, '');
  for (const [rank, [files, project, suite, command]] of rows.entries())
    if (matchesGlob(name, files)) return {path, project, suite, command, rank};
  throw new Error(`${path} is in no suite: add it to test/suites.ts`);
}
