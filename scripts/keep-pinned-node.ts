import {mkdir, rename, writeFile} from 'node:fs/promises';
import {fileURLToPath} from 'node:url';
import {pinnedNode} from '../source/install/pinned-node.ts';

/** Downloads the Node for the VMs into the checkout, where `pinnedNode` finds it without npm. */
const root = fileURLToPath(new URL('..', import.meta.url));
const folder = `${root}node_modules/node`;

const node = await pinnedNode(root, `linux-${process.arch}`);
if (!node.ok) {
  console.error(`${node.problem.message}\n  -> ${node.problem.remedy}`);
  process.exit(78);
}
const {program, licence} = node.value;
if (Buffer.isBuffer(program)) {
  await mkdir(`${folder}/bin`, {recursive: true});
  await writeFile(`${folder}/LICENSE`, licence);
  await writeFile(`${folder}/bin/node.${process.pid}`, program, {mode: 0o755});
  await rename(`${folder}/bin/node.${process.pid}`, `${folder}/bin/node`);
}
