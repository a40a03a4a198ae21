import type {DesiredCluster} from './desired-cluster.ts';

const mebibyte = 1024 ** 2;
const gibibyte = 1024 ** 3;

export const watcherMebibytes = 256;

/**
 * The size of /dev/shm for Compose: half of the memory, as Linux has it outside a container. It is a limit, and takes no memory until it is used.
 * Docker's 64 MB are too little for a parallel VACUUM or join.
 */
export function shmSizeOn({settings, places}: Pick<DesiredCluster, 'settings' | 'places'>, host: string): string {
  // Round to a power of two: each kernel reports a slightly different size for the same VM, and that must not change the Compose file.
  const ofHost = 2 ** Math.ceil(Math.log2(places?.get(host)?.memoryBytes ?? gibibyte) - 0.1);
  const half = (sizeOf(settings.memory) ?? ofHost) / 2;
  return settings.shmSize ?? `${Math.max(512, Math.round(half / mebibyte))}m`;
}

/** Parses a size in Docker's or PostgreSQL's notation into bytes. A number without a unit counts 8 kB pages, as in shared_buffers. */
export function sizeOf(text: string | undefined): number | undefined {
  const [, number, unit = ''] = /^'?(\d+)\s*([a-zA-Z]*)'?$/.exec(text?.trim() ?? '') ?? [];
  const factor = {
    '': 8192,
    b: 1,
    k: 1024,
    kb: 1024,
    m: mebibyte,
    mb: mebibyte,
    g: gibibyte,
    gb: gibibyte,
    tb: 1024 * gibibyte,
  }[unit.toLowerCase()];
  return number === undefined || factor === undefined ? undefined : Number(number) * factor;
}
