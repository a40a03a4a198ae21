import {execFileSync, spawnSync} from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import {join, normalize} from 'node:path';
import {buffer} from 'node:stream/consumers';
import {fileURLToPath} from 'node:url';
import {describe, expect, test} from 'vitest';
import {programTarball} from '../../source/install/program-tarball.ts';
import {consoleEnvironment, consoleProgram, nodeOfVms, temporaryFolder} from '../robot/driver/console-program.ts';
import {openRobot} from '../robot/driver/robot.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const {version, devDependencies} = manifest;

/** Opens the demo with a command, as a person does after installing it. */
async function demoRuns(command: string, searchPath: string): Promise<void> {
  const home = temporaryFolder();
  const env = {...consoleEnvironment(home), PATH: searchPath};
  const robot = openRobot({command, args: ['demo'], env, cwd: home});
  await robot.waitFor('pg_node3');
}

/** An unpacked pgaf has the notices of its libraries, and every file that its README links to. */
function expectComplete(folder: string): void {
  const notices = readFileSync(join(folder, 'dist/THIRD-PARTY-NOTICES.txt'), 'utf8');
  const bundled = ['ink', 'react', 'pg', 'ssh2', 'yaml', 'zod', 'string-width'];
  // The notice of an alias has the name of the package that is installed in its place.
  const titleOf = (name: string) => `${name} ${devDependencies[name]}`.replace(/^\S+ npm:(.+)@/, '$1 ');
  expect(bundled.filter(name => !notices.includes(`\n== ${titleOf(name)} (`))).toEqual([]);
  expect(
    notices.split('\n== ').filter((notice, index) => index > 0 && !/copyright|public domain/i.test(notice)),
  ).toEqual([]);
  const links = [...readFileSync(join(folder, 'README.md'), 'utf8').matchAll(/\]\((?!https?:)([^)#]+)/g)];
  expect(links).not.toEqual([]);
  expect(links.map(([, file = '']) => file).filter(file => !existsSync(join(folder, file)))).toEqual([]);
}

describe('the built program', () => {
  test("keeps the name of ssh2's class Session, and has React's production build", () => {
    const read = (start: string) =>
      readdirSync(join(root, 'dist'))
        .filter(name => name.startsWith(start))
        .map(name => readFileSync(join(root, 'dist', name), 'utf8'))
        .join('');
    expect(/\bSession=class extends EventEmitter/.test(read('simulator'))).toBe(true);
    expect(
      read('program')
        .match(/react[\w.-]*\.(production|development)\.js/g)
        ?.filter(name => name.includes('development')),
    ).toEqual([]);
  });

  test.each(['18.19.1', '24.0.0', '25.9.0'])('and the scripts tell a user of Node %s what to install', found => {
    const old = `data:text/javascript,Object.defineProperty(process.versions,"node",{value:"${found}"})`;
    for (const argv of [
      [consoleProgram.bundle, '--version'],
      [join(root, 'scripts/run.mjs'), 'build'],
    ])
      expect(spawnSync(consoleProgram.node, ['--import', old, ...argv], {encoding: 'utf8'})).toMatchObject({
        status: 78,
        stderr: expect.stringMatching(`^pgaf needs Node 26 or newer,? and this is ${found}[^]+https://nodejs.org`),
      });
  });

  test('keeps its compiled code, and replaces a damaged cache', () => {
    const folder = temporaryFolder();
    const start = (cache: string) =>
      execFileSync(consoleProgram.node, [consoleProgram.bundle, '--version'], {env: {XDG_CACHE_HOME: cache}});
    const shown = start(folder);
    const [name = '', ...others] = readdirSync(join(folder, 'pgaf/compiled'));
    expect(others).toEqual([]);
    const file = join(folder, 'pgaf/compiled', name);
    const {ino} = statSync(file);
    start(folder);
    expect(statSync(file).ino).toBe(ino);

    const damaged = readFileSync(file).fill(0xff, 1000);
    writeFileSync(file, damaged);
    expect(start(folder)).toEqual(shown);
    expect(readFileSync(file).equals(damaged)).toBe(false);
    // No folder can be created below a file.
    expect(start(file)).toEqual(shown);
  });

  test("starts with the user's Node, and with its own when that is gone", async () => {
    const folder = temporaryFolder();
    const usersNode = join(folder, "user's node");
    writeFileSync(usersNode, '#!/bin/sh\necho user\n', {mode: 0o755});
    const node = {program: Buffer.from('#!/bin/sh\necho own\n'), licence: ''};
    const archive = await programTarball({packageFolder: root, node, usersNode, name: 'pgaf'});
    execFileSync('tar', ['-xzf', '-', '-C', folder], {input: await buffer(archive.pieces())});
    const start = () => execFileSync(join(folder, 'pgaf/pgaf'), {encoding: 'utf8'});
    expect(start()).toBe('user\n');
    rmSync(usersNode);
    expect(start()).toBe('own\n');
  });

  test('ships a Node that needs only libatomic and the libraries of glibc and C++, which every VM and PostgreSQL image has', () => {
    const needed = execFileSync('ldd', [nodeOfVms], {encoding: 'utf8'}).match(/\S+(?= =>)/g);
    expect(needed?.filter(name => !/^lib(atomic|c|dl|m|pthread|stdc\+\+|gcc_s)\.so/.test(name))).toEqual([]);
  });

  test('runs from its tarball on a machine without Node', async () => {
    const folder = temporaryFolder();
    const node = {program: readFileSync(nodeOfVms), licence: ''};
    const archive = await programTarball({packageFolder: root, node, name: 'pgaf'});
    execFileSync('tar', ['-xzf', '-', '-C', folder], {input: await buffer(archive.pieces())});
    expectComplete(join(folder, 'pgaf'));
    const report = 'process.report.getReport().sharedObjects.find(file => file.includes("libatomic"))';
    const loaded = execFileSync(join(folder, 'pgaf/node/bin/node'), ['-p', report], {encoding: 'utf8'});
    expect(normalize(loaded.trim())).toBe(join(folder, `pgaf/vendor/libatomic/${process.arch}/libatomic.so.1`));
    // pgaf starts through a symlink in a PATH that otherwise has only standard commands.
    const searchPath = join(folder, 'bin');
    mkdirSync(searchPath);
    symlinkSync('../pgaf/pgaf', join(searchPath, 'pgaf'));
    symlinkSync('/usr/bin/readlink', join(searchPath, 'readlink'));
    await demoRuns(join(searchPath, 'pgaf'), searchPath);
  });

  test('runs out of the npm package, without any other package', async () => {
    const folder = temporaryFolder();
    execFileSync('npm', ['pack', '--ignore-scripts', '--offline', '--loglevel=error', root], {cwd: folder});
    execFileSync('tar', ['-xzf', `pgaf-${version}.tgz`], {cwd: folder});
    expectComplete(join(folder, 'package'));
    const {bin} = JSON.parse(readFileSync(join(folder, 'package/package.json'), 'utf8'));
    await demoRuns(join(folder, 'package', bin.pgaf), `${join(consoleProgram.node, '..')}:/usr/bin:/bin`);
  });

  test('is built by npm before it packs a clone of the repository, and names its commit and its build', () => {
    const folder = temporaryFolder();
    const clone = join(folder, 'clone');
    const git = (...argv: readonly string[]) => execFileSync('git', argv, {cwd: clone, encoding: 'utf8'}).trim();
    mkdirSync(clone);
    git('init', '--quiet');
    for (const name of readdirSync(root).filter(each => !['.git', 'node_modules', 'dist'].includes(each)))
      cpSync(join(root, name), join(clone, name), {recursive: true});
    git('add', '.');
    git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '--quiet', '-m', 'a state');
    // The symlink replaces the dependencies that npm would install first.
    symlinkSync(join(root, 'node_modules'), join(clone, 'node_modules'));
    const packed = spawnSync('npm', ['pack', '--offline', '--json'], {cwd: clone, encoding: 'utf8'});
    expect(packed.stdout).toContain('dist/program.js');
    const run = (...argv: readonly string[]) => execFileSync(consoleProgram.node, argv, {cwd: clone, encoding: 'utf8'});
    const shown = () => run('dist/cli.js', '--version').split(/build ([0-9a-f]{8})\)\n$/);
    const [origin, build] = shown();
    expect(origin).toBe(`${version} (commit ${git('rev-parse', '--short=10', 'HEAD')}, `);
    rmSync(join(clone, '.git'), {recursive: true});
    appendFileSync(join(clone, 'cli.tsx'), "process.title = 'changed';\n");
    run('scripts/build.ts');
    const [withoutGit, changedBuild] = shown();
    expect(withoutGit).toBe(`${version} (`);
    expect(changedBuild).not.toBe(build);
  });
});

test('the package depends on nothing, because the bundle has its libraries', () => {
  expect(Object.keys(manifest).filter(key => /dependencies$/i.test(key))).toEqual(['devDependencies']);
});
