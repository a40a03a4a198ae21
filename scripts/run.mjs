// Runs a script of the project on a bare machine: installs what package-lock.json names when it is missing, builds, then runs it.
// It has to tell an old Node what to install, so it is plain JavaScript without dependencies.
import {spawnSync} from 'node:child_process';
import {existsSync, readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const node = process.execPath;

const scripts = {
  build: () => run(node, ['scripts/build.ts']),
  // What npm calls for `npm install`, `npm pack`, and before it installs pgaf from git.
  prepare: () => scripts.build(),
  setup: (...argv) => {
    scripts.build();
    run(node, ['scripts/setup.ts', ...argv]);
  },
  package: (...argv) => {
    scripts.build();
    run(node, ['scripts/package.ts', ...argv]);
  },
  check: () => {
    run(node, ['node_modules/typescript/bin/tsc', '--noEmit']);
    run(node, ['node_modules/@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '.']);
  },
  format: () => run(node, ['node_modules/@biomejs/biome/bin/biome', 'check', '--write', '.']),
  generate: () => {
    for (const name of ['write-config-schema', 'readme-tables']) run(node, [`scripts/${name}.ts`]);
  },
  test: (...argv) => {
    scripts.build();
    if (argv.length === 0) scripts.check();
    run(node, ['scripts/test.ts', 'test', ...argv]);
  },
  'test:quick': (...argv) => run(node, ['scripts/test.ts', 'test:quick', ...argv]),
  'test:slow': (...argv) => {
    scripts.build();
    run(node, ['scripts/test.ts', 'test:slow', ...argv]);
  },
  'test:lab': (...argv) => {
    scripts.build();
    run(node, ['scripts/test.ts', 'test:lab', ...argv]);
  },
  'test:all': (...argv) => {
    scripts.build();
    run(node, ['scripts/test.ts', 'test:all', ...argv]);
  },
  'test:soak': (...argv) => {
    scripts.build();
    run(node, namesTests(argv) ? ['scripts/test.ts', 'test:soak', ...argv] : ['test/soak/cli.ts', ...argv]);
  },
  search: (...argv) => run(node, ['test/elections/cli.ts', ...argv]),
  lab: (...argv) => {
    if (argv.length > 0) return run(node, ['test/lab/cli.ts', ...argv]);
    scripts.build();
    run(node, ['test/lab/cli.ts', 'up']);
    return run(node, ['dist/cli.js', '--config', '.lab/cluster.yaml']);
  },
  demo: (...argv) => {
    scripts.build();
    run(node, ['dist/cli.js', 'demo', ...argv]);
  },
  drill: (...argv) => {
    scripts.build();
    run(node, ['dist/cli.js', 'drill', ...argv]);
  },
  pictures: () => {
    scripts.build();
    run(node, ['scripts/take-pictures.ts']);
  },
  bench: (...argv) => {
    scripts.build();
    run(node, namesTests(argv) ? ['scripts/test.ts', 'bench', ...argv] : ['test/bench/bench.ts', ...argv]);
  },
  start: (...argv) => {
    scripts.build();
    run(node, ['dist/cli.js', ...argv]);
  },
};

const [name, ...argv] = process.argv.slice(2);
const script = scripts[name];
if (script === undefined) {
  console.error(`usage: node scripts/run.mjs ${Object.keys(scripts).join(' | ')}`);
  process.exit(64);
}
if (process.platform === 'win32') {
  console.error('On Windows, pgaf needs WSL 2. Install Node and npm inside WSL, and run the command there.');
  process.exit(78);
}
const oldest = Number(JSON.parse(readFileSync(`${root}package.json`, 'utf8')).engines.node.replace('>=', ''));
if (Number.parseInt(process.versions.node, 10) < oldest) {
  console.error(`pgaf needs Node ${oldest} or newer, and this is ${process.versions.node}.`);
  console.error('Install it from https://nodejs.org, and run the command again.');
  process.exit(78);
}
if (!isInstalled()) install();
// These can ship pgaf to a VM, and the lab's machines cannot download its Node.
if (/^(test:(slow|lab|all|soak)|lab|bench|start)$/.test(name) || (name === 'test' && argv.length > 0))
  run(node, ['scripts/keep-pinned-node.ts']);
script(...argv);

/** Whether the first argument names a part or test files, and not an option or a saved episode. */
function namesTests([first]) {
  return first !== undefined && !/^-|\.(json|log)$/.test(first);
}

/** Whether node_modules matches package-lock.json. After a complete installation, npm lists the installed packages in node_modules. */
function isInstalled() {
  const installedList = `${root}node_modules/.package-lock.json`;
  if (!existsSync(installedList)) return false;
  const {packages: installed} = JSON.parse(readFileSync(installedList, 'utf8'));
  const {packages: wanted} = JSON.parse(readFileSync(`${root}package-lock.json`, 'utf8'));
  return Object.entries(wanted).every(([place, {version, optional}]) => {
    // An optional package may be meant for another system.
    if (place === '' || (optional && installed[place] === undefined)) return true;
    return installed[place]?.version === version;
  });
}

function install() {
  console.error('Installing the npm packages that package-lock.json names: one to three minutes ...');
  // The last two options are for a global installation of pgaf, where npm starts this script with settings that omit the build tools.
  const options = ['--no-audit', '--no-fund', '--loglevel=error', '--include=dev', '--no-global'];
  // No package needs its install script, and without them every version of npm installs the same.
  run('npm', ['ci', '--ignore-scripts', ...options]);
}

// The children get the terminal's signals themselves and clean up after them, so this process only waits for them.
function run(command, argv) {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    if (process.listenerCount(signal) === 0) process.on(signal, () => {});
  const {status, signal, error} = spawnSync(command, argv, {cwd: root, stdio: 'inherit'});
  if (error) console.error(error.message);
  if (status !== 0) process.exit(status ?? (signal === 'SIGINT' ? 130 : 1));
}
