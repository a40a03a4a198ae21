import {spawnSync} from 'node:child_process';

/** On SIGTERM and SIGHUP, ends this process and its children, as ctrl-c does. ctrl-c reaches the whole process group, `kill` only one process. */
export function endWithChildren(): void {
  for (const [signal, status] of [['SIGTERM', 143] as const, ['SIGHUP', 129] as const])
    process.once(signal, () => {
      for (const pid of childrenInGroup(process.pid)) interrupt(pid);
      process.exit(status);
    });
}

/** Returns the descendants in the same process group. Those with a group of their own do not get ctrl-c either. */
function childrenInGroup(own: number): readonly number[] {
  const {stdout} = spawnSync('ps', ['-A', '-o', 'pid=,ppid=,pgid='], {encoding: 'utf8'});
  const processes = (stdout ?? '').split('\n').map(line => {
    const [pid = 0, parent = 0, group = 0] = line.trim().split(/\s+/).map(Number);
    return {pid, parent, group};
  });
  const family = new Set([own]);
  // Iteration over a Set also visits the members that are added during it.
  for (const member of family) for (const {pid, parent} of processes) if (parent === member) family.add(pid);
  const group = processes.find(({pid}) => pid === own)?.group;
  return processes.flatMap(each =>
    each.group === group && each.pid !== own && family.has(each.pid) ? [each.pid] : [],
  );
}

function interrupt(pid: number): void {
  try {
    process.kill(pid, 'SIGINT');
  } catch {
    // The process has just exited.
  }
}
