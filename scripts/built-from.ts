import {spawnSync} from 'node:child_process';
import {realpathSync} from 'node:fs';

/**
 * The commit of a build, as `pgaf --version` shows it; undefined outside a checkout. It is marked if there are uncommitted changes. The lock file does
 * not count, because npm rewrites it when it installs.
 */
export function builtFrom(root: string): string | undefined {
  const git = (...argv: readonly string[]) => spawnSync('git', ['-C', root, ...argv], {encoding: 'utf8'});
  const top = git('rev-parse', '--show-toplevel');
  // A copy of pgaf inside another repository must not report that repository's commit.
  if (top.status !== 0 || realpathSync(top.stdout.trim()) !== realpathSync(root)) return undefined;
  const commit = git('rev-parse', '--short=10', 'HEAD');
  if (commit.status !== 0) return undefined;
  const isChanged = git('diff', '--quiet', 'HEAD', '--', '.', ':!package-lock.json').status !== 0;
  return `${commit.stdout.trim()}${isChanged ? ' with changes' : ''}`;
}
