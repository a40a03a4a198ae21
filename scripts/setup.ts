import {basename, dirname} from 'node:path';
import {fileURLToPath} from 'node:url';
import {installHere} from '../source/install/install-here.ts';
import {pinnedNode} from '../source/install/pinned-node.ts';
import {programTarball} from '../source/install/program-tarball.ts';
import {singleQuoteWord} from '../source/text/quoting.ts';

/** Installs the built pgaf for this account, as a copy that needs nothing of the checkout. */
const root = fileURLToPath(new URL('..', import.meta.url));
if (process.argv.length > 2) {
  console.error('npm run setup takes no arguments. It installs to ~/.local, or for root to /usr/local.');
  process.exit(64);
}

// On Linux the copy has the Node for the VMs too, so that it needs no download during an incident.
const pinned = process.platform === 'linux' ? await pinnedNode(root, `linux-${process.arch}`) : undefined;
if (pinned?.ok === false) console.error(`${pinned.problem.message}. It tries again when a VM needs that Node.`);
const node = pinned?.ok ? pinned.value : undefined;
const installed = await installHere(
  await programTarball({packageFolder: root, node, usersNode: process.execPath, name: 'pgaf'}),
);
if (!installed.ok) {
  const {message, remedy} = installed.problem;
  console.error(remedy === undefined ? message : `${message}\n  -> ${remedy}`);
  process.exit(1);
}
const {version, command, inPath, otherInPath} = installed.value;
console.log(`pgaf ${version} is installed:\n  ${command}\nIt does not need this folder.`);
if (!inPath) {
  console.log(otherInPath === undefined ? '\nIt is not in your PATH yet.' : `\n\`pgaf\` still starts ${otherInPath}.`);
  console.log(pathAdvice(singleQuoteWord(dirname(command))));
}

function pathAdvice(folder: string): string {
  const shell = basename(process.env.SHELL ?? '');
  if (shell === 'fish') return `Type this once:\n  fish_add_path --move ${folder}`;
  const files: Readonly<Record<string, string>> = {
    zsh: '~/.zshrc',
    bash: process.platform === 'darwin' ? '~/.bash_profile' : '~/.bashrc',
  };
  return `Type this line, and add it to ${files[shell] ?? '~/.profile'} for later terminals:\n  export PATH=${folder}:"$PATH"`;
}
