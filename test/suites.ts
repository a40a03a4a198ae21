import {globSync, readFileSync} from 'node:fs';
import {matchesGlob} from 'node:path';
import {fileURLToPath} from 'node:url';
import {localPart, type Part, parts} from './parts.ts';

/** The project of vitest that runs a file. docs/development.md says what each one provides. */
export type Project = 'unit' | 'programs' | 'robot' | 'lab' | 'own-lab' | 'journey';

/** The command that runs a file in CI. */
export type Command = 'test' | 'test:slow' | 'test:lab';

type Row = readonly [files: string, project: Exclude<Project, 'own-lab'>, command?: Command];

/**
 * Where each test file runs. A pattern is a path below test/, without `.test.ts`. The first row that matches a file counts, and the files of a project
 * start in the order of the rows. A file without a command needs a place in parts.ts.
 */
const rows: readonly Row[] = [
  ['journey/*.lab', 'journey', 'test:lab'],
  ['journey/**/*.lab', 'journey'],
  ['{elections/search,upgrade/lifecycle}.lab', 'lab', 'test:lab'],
  ['**/*.lab', 'lab'],
  ['{serve/night-embedded,install/documented-commands}', 'programs'],
  ['robot/solve-others.robot', 'robot'],

  ['robot/switchover.robot', 'robot', 'test'],
  // The longest files start first, so that no worker is left with one at the end.
  ['{serve/arrival-embedded,simulator/troubled-life,simulator/embedded/bare,undo/list}', 'programs', 'test:slow'],
  ['**/*.robot', 'robot', 'test:slow'],
  ['**/*-embedded', 'programs', 'test:slow'],
  // These need sshd, PostgreSQL or other programs.
  ['{ssh,install,robot,shell,simulator/embedded,simulator/host-server}/**/*', 'programs', 'test:slow'],
  ['{monitor/monitor,postgres/postgres,contract/contract,triage/sources/read-sources}', 'programs', 'test:slow'],
  [
    '{postgres/{write-probe,client-errors,load-queries,long-work,node-probes,sizes-and-drift},triage/{connectivity,*fixes},undo/{cases,invented,live},import/{import,cron,roles}}',
    'programs',
    'test:slow',
  ],
  ['{logs/sources/{postgres-files,damaged-log,tarball},backup/unpack,terminal/terminal}', 'programs', 'test:slow'],
  ['{commands/console/prepare-change,commands/act/act-cut-off,actions/run/run-steps}', 'programs', 'test:slow'],
  ['bootstrap/apply/{container-scripts,host-scripts,write-file}', 'programs', 'test:slow'],
  ['bootstrap/{files/start-script,files/upgrade-record,survey/read-host-file}', 'programs', 'test:slow'],
  [
    '{connect/verified-clients,monitor/verified-monitor,programs/{repairs,failover-statements,verified-nodes},docker/containers/checks,end-with-children,contributing}',
    'programs',
    'test:slow',
  ],
  // Each of these computes for many seconds.
  [
    '{advice/{advice,agreement,host-dies,no-drop},actions/run/host-dies,serve/{decide,watcher/urgent-once}}',
    'programs',
    'test:slow',
  ],
  ['screens/{hold-still,rows-fit,situations,chrome/footer}', 'programs', 'test:slow'],
  ['{triage/solve-scenarios,simulator/scenarios,config/parsing/pasted-secrets}', 'programs', 'test:slow'],
  [
    'cluster/{writes/{accounts,track-outages},verdict/{first-word,planned-work},findings/slow-host-findings}',
    'programs',
    'test:slow',
  ],
  ['**/*', 'unit', 'test'],
];

/** A test file and where it runs. `rank` is the number of its row, or for a lab that of its pattern in parts.ts. */
export type TestFile = {
  path: string;
  parts: readonly Part[];
  project: Project;
  command: Command | undefined;
  rank: number;
};

const root = fileURLToPath(new URL('..', import.meta.url));

export function testFiles(): readonly TestFile[] {
  return globSync('test/**/*.test.{ts,tsx}', {cwd: root}).toSorted().flatMap(placeOf);
}

function placeOf(path: string): readonly TestFile[] {
  const name = path.replace(/^test\/|\.test\.tsx?$/g, '');
  const rank = rows.findIndex(([files]) => matchesGlob(name, files));
  const [, project, command] = rows[rank] ?? [];
  if (project === undefined) return [];
  const hasOwnLab = project === 'lab' && !readFileSync(`${root}${path}`, 'utf8').includes('sharedLab(');
  const matches = (files: string) => matchesGlob(name, files);
  const isLocal = command === 'test' || command === 'test:slow';
  return [
    {
      path,
      parts: isLocal ? [localPart] : parts.filter(({files}) => files.some(matches)),
      project: hasOwnLab ? 'own-lab' : project,
      command,
      rank: project === 'lab' ? parts.flatMap(({files}) => files).findIndex(matches) : rank,
    },
  ];
}
