import {existsSync, readdirSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../command.ts';
import {withLock} from '../lock.ts';
import {repositoryDirectory} from '../places.ts';

/** Returns the path of the built program. Builds it first if it is missing or older than its sources. */
export async function builtProgram(say: (line: string) => void): Promise<string> {
  const program = join(repositoryDirectory, 'dist/cli.js');
  // Labs that start at the same time all need the build.
  await withLock('build', async () => {
    if (existsSync(program) && statSync(program).mtimeMs > newest()) return;
    say('building pgaf');
    await must([process.execPath, join(repositoryDirectory, 'scripts/build.ts')], {timeout: 600_000});
  });
  return program;
}

/** When the program's sources were last changed, in ms since 1970. */
function newest(): number {
  const source = join(repositoryDirectory, 'source');
  const files = readdirSync(source, {recursive: true, encoding: 'utf8'}).map(file => join(source, file));
  files.push(join(repositoryDirectory, 'docs/findings.md'));
  const others = ['cli.tsx', 'scripts/build.ts', 'package-lock.json'].map(file => join(repositoryDirectory, file));
  return Math.max(...[...files, ...others].map(file => statSync(file).mtimeMs));
}
