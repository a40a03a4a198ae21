import {X509Certificate} from 'node:crypto';
import {
  type ContainerChecks,
  type ContainerMemory,
  limitedResources,
  type MachineMemory,
  type ResourceLimit,
} from '../../cluster/readings/containers/container-checks.ts';
import {keptCommitsLine, parseKeptCommits} from '../data/kept-commits.ts';
import {stateLines} from '../pg-autoctl/node-identity.ts';
import {
  awaitsReplayLine,
  parseRepairs,
  parseStartScriptRevision,
  repairsLine,
  startScriptRevisionLine,
} from '../pg-autoctl/start-script-facts.ts';

/** Prints `use RESOURCE USED LIMIT` for each resource that has a limit. The memory is that which the kernel cannot free. */
const limitLines = `
for pids in $group $group/pids; do read -r used <$pids/pids.current && read -r most <$pids/pids.max && echo "use processes $used $most"; done
cat $group/memory.stat $group/memory/memory.stat | {
  used=0
  while read -r name bytes; do case $name in anon | shmem | total_rss | total_shmem) used=$((used + bytes)) ;; esac; done
  echo "use memory $used $limit"
}
df -P -B1 /dev/shm | { read -r _; read -r _ most used _ && echo "use shared-memory $used $most"; }
read -r used _ most </proc/sys/fs/file-nr && echo "use open-files $used $most"
read -r _ _ _ used _ </proc/loadavg && echo "use threads \${used#*/} $(cat /proc/sys/kernel/pid_max)"
echo use connections $(cat /proc/sys/net/netfilter/nf_conntrack_count /proc/sys/net/netfilter/nf_conntrack_max)`.trim();

/**
 * Prints facts about a container whose PGDATA is `data`: the machine's memory, the container's limit (cgroup 2 or 1), where pg_autoctl keeps its
 * state and pidfile, and PostgreSQL's certificate. The script only reads, and starts no program of PostgreSQL or pg_auto_failover.
 */
export const checksScript = `
sed -n -e 's/^MemTotal: */memory /p' -e 's/^MemAvailable: */available /p' /proc/meminfo
sed -n 's/^oom_kill /killed /p' /proc/vmstat
group=/sys/fs/cgroup
read -r limit <$group/memory.max || read -r limit <$group/memory/memory.limit_in_bytes
read -r peak <$group/memory.peak || read -r peak <$group/memory/memory.max_usage_in_bytes
sed -n "s/^oom_kill /limit $limit \${peak:-unknown} /p" $group/memory.events $group/memory/memory.oom_control
${limitLines}
read -r postmaster <"$data/postmaster.pid" && sed -n 's/^Max open files */nofile /p' "/proc/$postmaster/limits"
${startScriptRevisionLine}
${repairsLine}
${awaitsReplayLine}
${keptCommitsLine}
${stateLines}
[ -e "$state" ] && df -P "$state" | sed -n '2s/^/state /p'
for base in "\${XDG_RUNTIME_DIR:-}" /tmp; do
  pidfile=$base/pg_autoctl$data/pg_autoctl.pid
  [ -e "$pidfile" ] && df -P "$pidfile" | sed -n '2s/^/pidfile /p' && break
done
settings=$data/postgresql-auto-failover.conf
if grep -q "^ssl = '*on" "$settings"; then
  certificate=$(sed -n "s/^ssl_cert_file = '\\(.*\\)'.*/\\1/p" "$settings" | tail -n 1)
  sed -n -e '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' -e '/END CERTIFICATE/q' "$certificate"
fi`.trim();

/** Parses the output of `checksScript`. */
export function parseChecks(output: string): ContainerChecks {
  const fact = (word: string) => new RegExp(`^${word} (.*)$`, 'm').exec(output)?.[1];
  const [state, pidfile] = [fact('state'), fact('pidfile')];
  const memory = parseMemory(fact('memory'), fact('available'), fact('killed'));
  const containerMemory = parseLimit(fact('limit'));
  const certificate = parseCertificate(output);
  const limits = parseUse(output);
  const [soft = 0, hard = 0] = fact('nofile')?.split(/ +/).map(Number) ?? [];
  return {
    ...parseStartScriptRevision(output),
    ...parseRepairs(output),
    ...(fact('awaits') === 'replay' && {awaitsReplay: true}),
    ...parseKeptCommits(output),
    ...(limits.length === 0 ? {} : {limits}),
    ...(soft > 0 && hard > 0 && {openFilesLimit: {soft, hard}}),
    ...(memory === undefined ? {} : {memory}),
    ...(containerMemory === undefined ? {} : {containerMemory}),
    ...(certificate === undefined ? {} : {certificate}),
    // A file on the container's root file system is deleted with the container. Every other file system is a mount.
    ...(state === undefined ? {} : {keepsState: !/ \/$/.test(state)}),
    ...(pidfile === undefined ? {} : {keepsPidfile: !/^tmpfs /.test(pidfile)}),
  };
}

function parseUse(output: string): readonly ResourceLimit[] {
  return [...output.matchAll(/^use (\S+) (\d+) (\d+)$/gm)].flatMap(([, name, ...counts]) => {
    const resource = limitedResources.find(each => each === name);
    const [used = 0, limit = 0] = counts.map(Number);
    return resource !== undefined && limit > 0 && used * 2 >= limit ? [{resource, used, limit}] : [];
  });
}

function parseMemory(total = '', available = '', killed = '0'): MachineMemory | undefined {
  const [totalKilobytes, availableKilobytes] = [total, available].map(text => Number.parseInt(text, 10));
  if (!Number.isFinite(totalKilobytes) || !Number.isFinite(availableKilobytes)) return undefined;
  return {
    totalBytes: (totalKilobytes ?? 0) * 1024,
    availableBytes: (availableKilobytes ?? 0) * 1024,
    killed: Number.parseInt(killed, 10) || 0,
  };
}

/** Parses a container's memory limit. Without a limit, cgroup 2 reports `max`, and cgroup 1 reports its largest number. */
function parseLimit(line = ''): ContainerMemory | undefined {
  const [limitBytes, peakBytes = Number.NaN, killed = 0] = line.split(' ').map(Number);
  if (limitBytes === undefined || !Number.isSafeInteger(limitBytes) || limitBytes <= 0) return undefined;
  return {limitBytes, killed, ...(Number.isFinite(peakBytes) ? {peakBytes} : {})};
}

function parseCertificate(output: string): ContainerChecks['certificate'] {
  const text = /-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----/s.exec(output)?.[0];
  if (text === undefined) return undefined;
  try {
    const {validTo, issuer, subject} = new X509Certificate(text);
    const expiresAt = Date.parse(validTo);
    return Number.isFinite(expiresAt) ? {expiresAt, isSelfSigned: issuer === subject} : undefined;
  } catch {
    // The text is not a certificate, or it is truncated.
    return undefined;
  }
}

const killsMark = 'pgaf_killed';

/** Prints how many processes of this container the kernel has killed for lack of memory. It starts no program, so it can run every few seconds. */
export const killsLine = `for file in memory.events memory/memory.oom_control; do while read -r name count; do test "$name" = oom_kill && echo "${killsMark} $count"; done <"/sys/fs/cgroup/$file"; done 2>/dev/null; :`;

/** Parses the output of `killsLine`; undefined for any other line. */
export function parseKills(line: string): number | undefined {
  return line.startsWith(`${killsMark} `) ? Number(line.slice(killsMark.length)) : undefined;
}
