import {readFile} from 'node:fs/promises';
import {dirname, relative, resolve} from 'node:path';
import type {Plugin} from 'esbuild';

const commands = (...names: string[]) => names.map(name => `source/commands/${name}.ts`);

/**
 * What is loaded together when one of its modules is needed. What has no group is loaded alone: libraries, and what has to be quick, such as the
 * completion of a command line.
 */
const groups: Readonly<Record<string, readonly string[]>> = {
  look: [
    ...commands(
      'status/status',
      'status/status-all',
      'events',
      'target/load-cluster',
      'io/ask-on-terminal',
      'demo/demo-access',
      'audit/audit-writer',
    ),
    'source/config/load-cluster.ts',
    'source/config/load-configuration.ts',
    'source/config/own-files.ts',
    'source/ssh/keep-connected.ts',
    'source/triage/recording/recording-files.ts',
  ],
  console: [
    ...commands('console/open-console', 'console/clusters-console', 'console/recorder', 'console/cluster-kinds'),
    'source/console/console.ts',
    'source/postgres/write-probe.ts',
    'source/screens/start-screens.ts',
    'source/screens/verdict-signals.ts',
    'source/screens/window-text.ts',
  ],
  others: [
    ...commands(
      'act/act',
      'audit/audit',
      'backup/backup',
      'bootstrap/bootstrap',
      'help/command-help',
      'config/config',
      'io/dialog',
      'explain',
    ),
    ...commands(
      'demo/find-scenario',
      'config/first-configuration',
      'help/help',
      'triage/incident',
      'install-on',
      'logs/logs',
      'console/replay',
      'triage/report',
    ),
    ...commands('session', 'triage/triage', 'logs/view-logs'),
    'source/console/bootstrap/bootstrap-run.ts',
  ],
  demo: [
    ...commands('demo/demo', 'demo/drill'),
    'source/simulator/scenarios/scenario.ts',
    'source/simulator/scenarios/scenarios.ts',
  ],
  simulator: ['source/simulator/container-programs/bootstrap-scripts.ts', 'source/simulator/host-shell/docker/yaml.ts'],
};

const groupOf = new Map(Object.entries(groups).flatMap(([group, files]) => files.map(file => [file, group] as const)));
const nameOf = (file: string) => file.replaceAll(/\W/g, '_');

/**
 * Lets `import()` load a whole group. esbuild makes a part of the bundle for every set of modules that some imports need and others do not. With
 * each import by itself, the console would consist of 159 files, and finding them took a quarter of its start.
 */
export function groupedImports(root: string): Plugin {
  return {
    name: 'grouped imports',
    setup(build) {
      build.onResolve({filter: /^group:/}, ({path}) => ({path: path.slice('group:'.length), namespace: 'group'}));
      build.onLoad({filter: /.*/, namespace: 'group'}, ({path}) => ({
        contents: (groups[path] ?? []).map(file => `export * as ${nameOf(file)} from './${file}';`).join('\n'),
        resolveDir: root,
      }));
      build.onLoad({filter: /\/source\/.*\.ts$/}, async ({path}) => {
        const text = await readFile(path, 'utf8');
        const contents = text.replaceAll(/\bimport\('(\.[^']+)'\)/g, (whole, specifier: string) => {
          const file = relative(root, resolve(dirname(path), specifier));
          const group = groupOf.get(file);
          return group === undefined ? whole : `import('group:${group}').then(group => group.${nameOf(file)})`;
        });
        return {contents, loader: 'ts'};
      });
    },
  };
}
