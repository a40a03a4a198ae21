import type {BootReading} from '../../cluster/snapshot.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';

/** Prints when a VM has booted, and when its Docker has started. The start of process 1 counts too, because a system container shares its kernel. */
export const bootScript = `started=$(sed 's/.*) //' /proc/1/stat 2>/dev/null | cut -d ' ' -f 20)
echo "boot $(cat /proc/sys/kernel/random/boot_id) $(sed -n 's/^btime //p' /proc/stat) \${started:-0}"
echo "docker $(date -r /run/docker.pid +%s%3N 2>/dev/null)"
[ ! -e /run/reboot-required ] || echo reboot-required`;

/** Linux counts the start of a process in ticks of this length. */
const tickMs = 10;

export function parseBoot(output: string): Outcome<BootReading> {
  const [, kernel, seconds, ticks] = /^boot (\S+) (\d+) (\d+)$/m.exec(output) ?? [];
  if (kernel === undefined) return bad('command-failed', '/proc does not say when the machine has booted');
  const [, dockerAt] = /^docker (\d{13})$/m.exec(output) ?? [];
  return good({
    id: `${kernel} ${ticks}`,
    at: Number(seconds) * 1000 + Number(ticks) * tickMs,
    needsReboot: /^reboot-required$/m.test(output),
    ...(dockerAt !== undefined && {dockerAt: Number(dockerAt)}),
  });
}
