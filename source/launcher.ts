/**
 * The entry point of `pgaf`. It checks the version of Node first, because an old Node cannot even parse the program. This file therefore has no import
 * at its top, and uses nothing that Node 10 lacks.
 */
declare const PGAF_OLDEST_NODE: string;
declare const PGAF_PROGRAM: string;

const found = process.versions.node;

if (isOlder(found, PGAF_OLDEST_NODE)) {
  void withOwnNode();
} else {
  keepCompiledCode();
  void import(PGAF_PROGRAM);
}

/** A checkout has a Node of its own, and `npm install --global .` only links to the checkout. */
async function withOwnNode(): Promise<void> {
  const [{spawn}, {existsSync, realpathSync}, {join}] = await Promise.all([
    import('node:child_process'),
    import('node:fs'),
    import('node:path'),
  ]);
  const launcher = realpathSync(process.argv[1] ?? '');
  const node = join(launcher, '../../node_modules/node/bin/node');
  if (!existsSync(node) || realpathSync(node) === realpathSync(process.execPath)) {
    process.stderr.write(
      `pgaf needs Node ${PGAF_OLDEST_NODE} or newer and this is ${found}: install a newer one from https://nodejs.org, or use the pgaf archive for Linux, which brings its own.\n`,
    );
    process.exitCode = 78;
    return;
  }
  const child = spawn(node, [launcher, ...process.argv.slice(2)], {stdio: 'inherit'});
  // The terminal sends ctrl-C to both processes.
  process.on('SIGINT', () => undefined);
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  child.on('exit', (status, signal) => {
    if (signal === null) process.exit(status);
    process.removeAllListeners(signal).kill(process.pid, signal);
  });
}

/** Turns on Node's compile cache in the user's cache folder. Node's default is the temporary folder, which other users share. */
function keepCompiledCode(): void {
  const given = process.env.XDG_CACHE_HOME ?? '';
  const cache = given.startsWith('/') ? given : `${process.getBuiltinModule('node:os').homedir()}/.cache`;
  process.getBuiltinModule('node:module').enableCompileCache(`${cache}/pgaf/compiled`);
}

function isOlder(version: string, oldest: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [oldestMajor = 0, oldestMinor = 0] = oldest.split('.').map(Number);
  return major < oldestMajor || (major === oldestMajor && minor < oldestMinor);
}
