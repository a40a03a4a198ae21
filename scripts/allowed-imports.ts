import {posix} from 'node:path';

const base = ['text', 'scheduling', 'outcome', 'programs', 'cluster'];
const adapters = [...base, 'ssh', 'docker', 'monitor', 'postgres', 'logs'];
const hosts = [...adapters, 'config'];
const operations = [...hosts, 'actions', 'exec'];
const drawing = ['text', 'scheduling', 'terminal', 'ink', 'react'];
const features = [...operations, 'audit', 'recording', 'watch', 'triage', 'connect', 'bootstrap', 'undo', 'upgrade'];

/** What each folder of source/ may import besides itself: folders, single files, `ink` and `react`. `.` stands for the files that start the program. */
export const allowedImports: Readonly<Record<string, readonly string[]>> = {
  text: [],
  scheduling: [],
  outcome: [],
  programs: [],
  cluster: ['text', 'scheduling', 'outcome'],
  explanations: base,
  ssh: base,
  config: [...base, 'ssh'],
  docker: adapters,
  monitor: adapters,
  postgres: adapters,
  logs: hosts,
  recording: base,
  install: [...base, 'ssh', 'config'],
  actions: hosts,
  audit: [...hosts, 'actions'],
  exec: [...hosts, 'terminal/lent-terminal.ts'],
  watch: [...hosts, 'actions', 'recording'],
  backup: [...operations, 'watch'],
  triage: [...hosts, 'explanations', 'actions', 'audit', 'recording'],
  bootstrap: [...operations, 'backup', 'install'],
  connect: [...hosts, 'bootstrap'],
  init: [...hosts, 'exec', 'bootstrap', 'watch', 'terminal'],
  undo: [...operations, 'backup', 'watch'],
  upgrade: [...operations, 'backup', 'bootstrap', 'watch'],
  import: [...operations, 'bootstrap', 'watch', 'backup/primary-step.ts', 'backup/serving-nodes.ts'],
  serve: [...hosts, 'explanations', 'audit', 'backup', 'recording', 'watch'],
  console: [...features, 'explanations', 'terminal/key-decoder.ts', 'terminal/lent-terminal.ts'],
  terminal: drawing,
  widgets: drawing,
  screens: [
    ...base,
    ...drawing,
    'explanations',
    'widgets',
    'console',
    'logs',
    'actions',
    'recording',
    'triage',
    'watch',
  ],
  simulator: [...hosts, 'exec', 'bootstrap', 'triage'],
  commands: [
    ...features,
    ...drawing,
    'explanations',
    'backup',
    'install',
    'init',
    'import',
    'serve',
    'console',
    'screens',
    'simulator/simulator.ts',
  ],
  '.': [...base, 'commands'],
};

/** These folders import no package, and nothing of Node. */
const selfContained = ['text', 'scheduling', 'outcome', 'cluster'];
/** A stage of the bootstrap imports no later one. */
const stages = ['files', 'survey', 'checks', 'plan', 'apply', 'changes'];

function folderOf(path: string): string {
  return /^([\w-]+)\//.exec(path)?.[1] ?? '.';
}

function isAllowed(file: string, specifier: string, allowed: readonly string[]): boolean {
  if (!specifier.startsWith('.')) {
    const [name = ''] = specifier.split('/');
    return ['ink', 'react'].includes(name) ? allowed.includes(name) : !selfContained.includes(folderOf(file));
  }
  const target = posix.relative('/source', posix.join('/source', posix.dirname(file), specifier));
  const [own = -1, other = -1] = [file, target].map(path =>
    stages.findIndex(stage => path.startsWith(`bootstrap/${stage}/`)),
  );
  if (own >= 0 && other > own) return false;
  return [folderOf(file), ...allowed].some(each => each === folderOf(target) || each === target);
}

/** The imports of a file that the table does not allow. `file` is relative to source/. */
export function importMistakes(file: string, text: string): readonly string[] {
  const allowed = allowedImports[folderOf(file)];
  if (allowed === undefined) return [`${file}: its folder has no row in scripts/allowed-imports.ts`];
  return [...text.matchAll(/(?:^(?:import |export [{*t]|\})(?:[^'`\n]*? from )?|\bimport\(\s*)'([^'\n]+)'/gm)].flatMap(
    ([, specifier = '']) => (isAllowed(file, specifier, allowed) ? [] : `${file} may not import ${specifier}`),
  );
}
