import {execFile} from 'node:child_process';
import {mkdtemp, readFile, rm, stat} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {promisify} from 'node:util';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {programArchive} from './program-archive.ts';

/** Maps the output of `uname -m` to the architecture names of Node.js. */
export const processors: Readonly<Record<string, string>> = {x86_64: 'x64', aarch64: 'arm64', arm64: 'arm64'};

/** A smaller program is the Node of a distribution, which needs that distribution's libraries. */
const wholeNodeBytes = 80e6;

/** Packs the pgaf in `packageFolder` with a Node for Linux: the one that runs now if it fits, otherwise that of npm's registry. */
export async function ownArchive(packageFolder: string, processor: string, name = 'pgaf'): Promise<Outcome<Buffer>> {
  const isSame = process.platform === 'linux' && process.arch === processor;
  const pack = async (program: string) =>
    good(await programArchive({packageFolder, node: {program, licence: await licenceBeside(program)}, name}));
  const folder = await mkdtemp(join(tmpdir(), 'pgaf-node-'));
  try {
    if (isSame && (await stat(process.execPath)).size > wholeNodeBytes) return await pack(process.execPath);
    const {devDependencies} = JSON.parse(await readFile(join(packageFolder, 'package.json'), 'utf8'));
    const run = (program: string, ...words: string[]) => promisify(execFile)(program, words, {cwd: folder});
    const {stdout} = await run('npm', 'pack', '--silent', `node-linux-${processor}@${devDependencies.node}`);
    await run('tar', '-xzf', stdout.trim());
    return await pack(join(folder, 'package/bin/node'));
  } catch (error) {
    return bad('configuration', `pgaf cannot be packed with a Node for linux-${processor}: ${errorText(error)}`, {
      remedy: 'this machine needs npm, and has to reach its registry',
    });
  } finally {
    await rm(folder, {recursive: true, force: true});
  }
}

/** Reads the licence of Node.js from its installation folder, where the archives of Node.js and of pgaf have it. */
async function licenceBeside(program: string): Promise<string> {
  try {
    return await readFile(join(dirname(program), '../LICENSE'), 'utf8');
  } catch {
    // Node.js was installed in another way, so link to the licence instead.
    return `The licence of Node.js: https://github.com/nodejs/node/blob/${process.version}/LICENSE\n`;
  }
}
