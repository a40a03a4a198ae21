import {existsSync} from 'node:fs';
import {mkdir, mkdtemp, readFile, rename, rm} from 'node:fs/promises';
import {dirname, join} from 'node:path';
import * as z from 'zod';
import {must} from '../command.ts';
import {cacheDirectory, repositoryDirectory} from '../places.ts';

/** Early releases have their Node as a development dependency. */
const manifestSchema = z.object({
  engines: z.object({node: z.string()}),
  devDependencies: z.object({node: z.string().optional()}),
  pinnedNode: z.record(z.string(), z.object({version: z.string()})).optional(),
});

/** Where every release looks for the Node that it ships to the VMs. */
const shippedNode = 'node_modules/node/bin/node';
const timeout = 600_000;

/** Builds pgaf as it was at a commit, from its own lock file, and keeps it in the lab's cache. Returns the command that starts it. */
export async function released(commit: string): Promise<readonly [node: string, program: string]> {
  const hash = (await must(['git', '-C', repositoryDirectory, 'rev-parse', `${commit}^{commit}`])).trim();
  const folder = join(cacheDirectory(), 'releases', hash);
  if (!existsSync(folder)) {
    await mkdir(dirname(folder), {recursive: true});
    // The folder gets its name only when it is complete. Another test may have got there first.
    const building = await mkdtemp(`${folder}-`);
    try {
      await build(hash, building);
      await rename(building, folder).catch(error => existsSync(folder) || Promise.reject(error));
    } finally {
      await rm(building, {recursive: true, force: true});
    }
  }
  return [(await nodesOf(folder)).running, join(folder, 'dist/cli.js')];
}

/** A release runs with the Node that it ships, unless it requires a newer one. Early releases ship the Node that runs them. */
async function nodesOf(folder: string): Promise<{shippedVersion: string; running: string}> {
  const manifest = manifestSchema.parse(JSON.parse(await readFile(join(folder, 'package.json'), 'utf8')));
  const shippedVersion = manifest.pinnedNode?.[`linux-${process.arch}`]?.version ?? manifest.devDependencies.node;
  if (shippedVersion === undefined) throw new Error(`${folder}/package.json names no Node for the VMs`);
  const isSupported = Number.parseInt(shippedVersion, 10) >= Number.parseInt(manifest.engines.node.slice(2), 10);
  return {shippedVersion, running: isSupported ? join(folder, shippedNode) : process.execPath};
}

async function build(hash: string, folder: string): Promise<void> {
  // npm needs the caller's registry and proxy. The variables of a running npm script would send it to this checkout.
  const env = Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value]) =>
      value === undefined || /^npm_(config_(local_)?prefix|package|lifecycle)/.test(name) ? [] : [[name, value]],
    ),
  );
  const inFolder = (script: string, ...argv: readonly string[]) =>
    must(['bash', '-eo', 'pipefail', '-c', `cd "$0"; ${script}`, folder, ...argv], {env, timeout});
  await inFolder('git -C "$1" archive "$2" | tar -x', repositoryDirectory, hash);
  const {shippedVersion, running} = await nodesOf(folder);
  await inFolder('npm ci --ignore-scripts --include=dev --no-audit --no-fund --loglevel=error');
  await inFolder(
    `tarball=$(npm pack --loglevel=error --prefer-offline "$1")
    mkdir -p node_modules/node
    tar -xzf "$tarball" -C node_modules/node --strip-components=1 package/bin/node package/LICENSE
    rm "$tarball"`,
    `node-linux-${process.arch}@${shippedVersion}`,
  );
  await inFolder('"$1" scripts/build.ts', running);
}
