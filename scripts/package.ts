import {readFile, rename, writeFile} from 'node:fs/promises';
import {fileURLToPath} from 'node:url';
import {ownTarball} from '../source/install/own-tarball.ts';

/**
 * Writes pgaf-VERSION-linux-x64.tar.gz and -arm64: the built program with a Node of its own. `npm run package -- x64` writes one of them.
 * It is the Node for the VMs, which npm has for each kind of CPU.
 */
const root = fileURLToPath(new URL('..', import.meta.url));
const {version} = JSON.parse(await readFile(`${root}package.json`, 'utf8'));
const processors = ['x64', 'arm64'];
const wanted = process.argv.slice(2);
const unknown = wanted.find(each => !processors.includes(each));
if (unknown !== undefined) {
  console.error(`there is no package for ${unknown}: it is ${processors.join(' or ')}`);
  process.exit(64);
}

for (const processor of wanted.length === 0 ? processors : wanted) {
  const name = `pgaf-${version}-linux-${processor}`;
  const file = `${root}${name}.tar.gz`;
  const archive = await ownTarball(root, processor, {name});
  if (archive.ok) {
    await writeFile(`${file}.${process.pid}`, archive.value.pieces());
    await rename(`${file}.${process.pid}`, file);
    console.log(`${name}.tar.gz  ${Math.round(archive.value.length / 1e6)} MB`);
  } else {
    console.error(`${name}.tar.gz could not be made: ${archive.problem.message}`);
    process.exitCode = 1;
  }
}
