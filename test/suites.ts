import {globSync} from 'node:fs';
import {matchesGlob} from 'node:path';
import {fileURLToPath} from 'node:url';

/** The project of vitest that runs a file. docs/development.md says what each one provides. */
export type Project = 'unit' | 'programs' | 'robot' | 'lab' | 'own-lab';

/** The command that runs a file, besides `npm run test:all`. */
export type Command = 'test' | 'test:lab';

type Row = readonly [files: string, project: Project, suite: string, command?: Command];

/**
 * Where each test file runs. A pattern is a path below test/, without `.test.ts`. The first row that matches a file counts, and the files of a project
 * start in the order of the rows.
 */
const rows: readonly Row[] = [
  // The contract needs a fresh lab, because it was recorded on one.
  ['contract/contract.lab', 'lab', 'readings'],
  ['robot/console.lab', 'lab', 'console', 'test'],
  [
    '{commands/config/config-check,commands/status/problems,docker/*,monitor/monitor,postgres/*}.lab',
    'lab',
    'readings',
    'test:lab',
  ],
  ['{commands/status/status,logs/**/*,monitor/two-nodes}.lab', 'lab', 'readings'],
  ['robot/lifeline.lab', 'lab', 'console', 'test:lab'],
  ['{robot/*,console/curves,triage/report}.lab', 'lab', 'console'],
  ['bootstrap/files/{carried-values,recreate}.lab', 'lab', 'bootstrap', 'test:lab'],
  ['router/router.lab', 'lab', 'routers', 'test:lab'],
  ['router/rules.lab', 'own-lab', 'routers', 'test:lab'],
  ['router/{troubles,logins}.lab', 'lab', 'routers'],
  ['router/own-router.lab', 'own-lab', 'routers'],
  ['router/pool.lab', 'lab', 'pool'],
  ['router/{pool-clients,pool-upgrade}.lab', 'own-lab', 'pool'],
  ['router/outages.lab', 'lab', 'outages'],
  ['router/dead-peers.lab', 'lab', 'examples'],
  ['connect/examples.lab', 'own-lab', 'examples'],
  ['actions/every-action-by-keys.lab', 'lab', 'every-action', 'test:lab'],
  ['actions/every-action-by-command.lab', 'lab', 'every-action'],
  ['{actions/actions,actions/two-nodes,commands/act/act}.lab', 'lab', 'actions'],
  ['actions/{members/members,sessions/sessions}.lab', 'lab', 'members'],
  ['actions/mistakes/mistakes.lab', 'lab', 'mistakes'],
  ['actions/primary/stuck-election-15.lab', 'own-lab', 'elections-15'],
  ['actions/primary/stuck-election-17.lab', 'own-lab', 'elections-17'],
  ['cluster/application.lab', 'lab', 'application'],
  ['lab/truth/machines.lab', 'own-lab', 'truth'],
  ['lab/truth/servers.lab', 'own-lab', 'truth-servers'],
  ['serve/metrics/prometheus.lab', 'lab', 'serve'],
  ['lab/serve.lab', 'own-lab', 'serve'],
  ['serve/night-embedded', 'programs', 'serve'],
  ['{bootstrap/ubuntu,lab/postgres-17}.lab', 'own-lab', 'bootstrap', 'test:lab'],
  ['bootstrap/bootstrap.lab', 'own-lab', 'bootstrap'],
  ['bootstrap/interrupted.lab', 'own-lab', 'interrupted'],
  ['bootstrap/update.lab', 'own-lab', 'update'],
  ['upgrade/proof.lab', 'lab', 'bootstrap', 'test:lab'],
  ['upgrade/story.lab', 'own-lab', 'upgrade', 'test:lab'],
  ['upgrade/lost-vm.lab', 'own-lab', 'upgrade-lost-vm'],
  ['upgrade/upgrade.lab', 'own-lab', 'upgrade'],
  ['upgrade/foreign.lab', 'own-lab', 'foreign'],
  ['upgrade/two-nodes.lab', 'own-lab', 'two-nodes'],
  ['upgrade/killed.lab', 'own-lab', 'upgrade-killed'],
  ['bootstrap/rebuild.lab', 'own-lab', 'rebuild'],
  ['bootstrap/released.lab', 'own-lab', 'released'],
  ['bootstrap/quick/losses.lab', 'own-lab', 'quick-losses'],
  ['bootstrap/quick/busy-cores.lab', 'own-lab', 'quick-busy'],
  ['bootstrap/quick/{settings,two-nodes,name-server}.lab', 'own-lab', 'quick'],
  ['backup/backup.lab', 'own-lab', 'backups', 'test:lab'],
  ['undo/undo-17.lab', 'own-lab', 'undo-17'],
  ['undo/*.lab', 'lab', 'undo'],
  ['backup/schedule.lab', 'own-lab', 'backups'],
  ['backup/archiving.lab', 'own-lab', 'archiving'],
  ['backup/s3-15.lab', 'own-lab', 's3-15'],
  ['backup/s3-17.lab', 'own-lab', 's3-17'],
  ['lab/foreign.lab', 'own-lab', 'foreign', 'test:lab'],
  ['lab/foreign-actions.lab', 'own-lab', 'foreign'],
  ['lab/two.lab', 'own-lab', 'two-nodes'],
  ['lab/{bridge,lab}.lab', 'own-lab', 'bridge'],

  ['robot/solve-others.robot', 'robot', 'scenarios'],
  ['install/documented-commands', 'programs', 'install'],
  ['**/*.robot', 'robot', 'local', 'test'],
  // The longest files start first, so that no worker is left with one at the end.
  [
    '{simulator/troubled-life,advice/advice,screens/hold-still,simulator/embedded/bare,undo/invented}',
    'programs',
    'local',
    'test',
  ],
  ['{ssh,install,robot,simulator/embedded,simulator/host-server}/**/*', 'programs', 'local', 'test'],
  ['**/*-embedded', 'programs', 'local', 'test'],
  ['{screens/rows-fit,terminal/terminal,advice/host-dies,actions/run/host-dies}', 'programs', 'local', 'test'],
  ['{monitor/monitor,postgres/postgres,contract/contract,triage/sources/read-sources}', 'programs', 'local', 'test'],
  [
    '{postgres/{write-probe,client-errors},shell/shellcheck,triage/reach,undo/{list,cases}}',
    'programs',
    'local',
    'test',
  ],
  ['logs/sources/{postgres-files,damaged-log,tar-archive}', 'programs', 'local', 'test'],
  ['{commands/console/prepare-change,commands/act/act-cut-off,actions/run/run-steps}', 'programs', 'local', 'test'],
  [
    'bootstrap/{apply/container-scripts,apply/host-scripts,files/gate-script,files/upgrade-record}',
    'programs',
    'local',
    'test',
  ],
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
