import {machineResources, type ResourceConsumer} from '../../cluster/readings/machine/resource-consumers.ts';
import type {Sample} from '../../cluster/sample.ts';
import {good} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {pollSamples, type SamplePoller} from '../poll-samples.ts';
import {addressOf} from '../router/router-traffic.ts';

/** Sums up by container and name what the processes have used between two looks. Only root sees the I/O of others' processes, but anybody sees that of a cgroup. */
const ofProcesses = `
function owner(pid) { return (pid in container ? container[pid] : "-") " " name[pid] }
function grown(what, key, now,  more) { more = again ? now - before[what, key] : 0; before[what, key] = now; return more > 0 ? more : 0 }
function docker(text,  word, count) { for (count = split(text, word, /[^0-9a-f]+/); count; count--) if (length(word[count]) == 64) return substr(word[count], 1, 12); return "" }
$0 == "again" { again = 1; next }
{ file = substr($0, 1, index($0, ":") - 1); steps = split(file, path, "/"); pid = path[steps - 1]; kind = path[steps] }
kind == "cgroup" { container[pid] = docker($0) }
kind == "stat" {
  name[pid] = $0; sub(/^[^(]*[(]/, "", name[pid]); sub(/[)] [^)]*$/, "", name[pid]); sub(/.*[)] /, "")
  sum["processor", owner(pid)] += grown("processor", pid, $12 + $13) / 100
  if (again) sum["processes", owner(pid)] += $18
}
kind == "status" { sum["memory", owner(pid)] += $2 * 1024 }
kind == "io" { sum["disk", owner(pid)] += grown($1, pid, $2) }
kind == "io.stat" { sum["disk", (docker(file) == "" ? "-" : docker(file)) " " pid] += grown("disk", $1, substr($2, 8) + substr($3, 8)) }
kind ~ /^tcp/ && $3 ~ /:/ { split($4, peer, ":"); if ($5 != "0A") sum["ports", "- " peer[1]]++ }
END { for (each in sum) if (sum[each] > 0) { split(each, part, SUBSEP); printf "%s %.2f %s\\n", part[1], sum[each], part[2] } }`;

/**
 * Prints `RESOURCE AMOUNT CONTAINER NAME` for the largest consumers of each resource. It needs no privileges, and only reads. Its arguments are the roots
 * of proc and of the cgroups, and the folders in which it looks for large files that were just written. That search gets three seconds.
 */
export const consumersScript = `proc=$1 groups=$2; shift 2
export LC_ALL=C
look() {
  grep -Hs '' "$proc"/[0-9]*/stat "$groups"/*.slice/*/io.stat
  grep -Hs -e '^read_bytes' -e '^write_bytes' "$proc"/[0-9]*/io
}
{
  {
    grep -HsE -m 1 '[0-9a-f]{64}' "$proc"/[0-9]*/cgroup
    look; sleep 1; echo again; look
    grep -Hs '^RssAnon' "$proc"/[0-9]*/status
    grep -Hs ' [0-9]*: ' "$proc"/net/tcp "$proc"/net/tcp6
  } | awk '${ofProcesses}'
  [ $# = 0 ] || timeout 3 nice stdbuf -oL find "$@" -xdev -type f -size +8M -mmin -30 -printf '%k %h\\n' 2>/dev/null |
    awk '{ size = $1; sub(/^[0-9]* /, ""); sum[$0] += size * 1024 } END { for (each in sum) printf "space %.0f - %s\\n", sum[each], each }'
} | sort -k 1,1 -k 2,2nr | awk 'count[$1]++ < 5'`;

export function parseConsumers(output: string): readonly ResourceConsumer[] {
  return [...output.matchAll(/^(\w+) (\d+(?:\.\d+)?) ([\da-f]{12}|-) (.+)$/gm)].flatMap(
    ([, word, amount, container = '-', name = '']): readonly ResourceConsumer[] => {
      const resource = machineResources.find(each => each === word);
      const isAddress = resource === 'ports' && /^(?:[\dA-F]{8}|[\dA-F]{32})$/.test(name);
      const shown = isAddress ? addressOf(name) : name.slice(0, 200);
      return resource === undefined
        ? []
        : [{resource, name: shown, amount: Number(amount), ...(container !== '-' && {container})}];
    },
  );
}

/** The search for files reads many directories, so it is repeated only this often. */
const [restMs, searchRestMs] = [15_000, 300_000];
/** Logs and temporary files come first, because the search may not get through the whole disk. */
const searched = [
  '/var/log',
  '/var/lib/docker',
  '/tmp',
  '/var/tmp',
  '/var/lib/containerd',
  '/home',
  '/root',
  '/srv',
  '/opt',
  '/mnt',
];

/** Asks a host who takes its resources. */
export function watchConsumers(
  host: HostConnection,
  clock: AdapterClock,
  lacksSpace: () => boolean,
  listener: (sample: Sample<readonly ResourceConsumer[]>) => void,
): SamplePoller<readonly ResourceConsumer[]> {
  let folders: {at: number; takers: readonly ResourceConsumer[]} | undefined;
  return pollSamples<readonly ResourceConsumer[]>(
    {
      source: `processes of ${host.name}`,
      clock,
      async read(signal) {
        const searches = lacksSpace() && (folders === undefined || clock.now() - folders.at > searchRestMs);
        const argv = ['sh', '-c', consumersScript, 'takers', '/proc', '/sys/fs/cgroup', ...(searches ? searched : [])];
        const ran = await host.run(argv, {deadlineMs: 15_000, signal});
        if (!ran.ok) return ran;
        const consumers = parseConsumers(ran.value.stdout);
        if (searches) folders = {at: clock.now(), takers: consumers.filter(({resource}) => resource === 'space')};
        return good(searches ? consumers : [...consumers, ...(folders?.takers ?? [])]);
      },
      restMs: () => restMs,
      backOff: {firstMs: restMs, maxMs: searchRestMs},
    },
    listener,
  );
}
