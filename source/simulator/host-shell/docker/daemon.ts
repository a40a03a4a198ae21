import type {ContainerView, World} from '../../model/world.ts';

/** The failure of a docker command, with its error message and exit status. */
export class DockerFailure extends Error {
  readonly status: number;
  /** The stream that gets the message. Docker prints some errors of `docker exec` on standard output. */
  readonly where: 'stdout' | 'stderr';

  constructor(message: string, status = 1, where: 'stdout' | 'stderr' = 'stderr') {
    super(message);
    this.status = status;
    this.where = where;
  }
}

/** Resolves when the host's Docker daemon is not frozen, or when the signal aborts. */
export async function daemonAnswers(world: World, host: string, signal: AbortSignal): Promise<void> {
  const isSo = () => world.host(host)?.frozen.dockerd !== true;
  if (signal.aborted || isSo()) return;
  const end = Promise.withResolvers<void>();
  const check = () => {
    if (signal.aborted || isSo()) end.resolve();
  };
  const unlisten = world.listen(({kind}) => {
    if (kind === 'host') check();
  });
  signal.addEventListener('abort', check);
  await end.promise;
  signal.removeEventListener('abort', check);
  unlisten();
}

/** Finds a container by its name or by a prefix of its id; undefined when there is none. */
export function findContainer(world: World, host: string, name: string): ContainerView | undefined {
  const all = world.containers(host);
  const plain = name.replace(/^\//, '');
  return (
    all.find(each => each.name === plain) ??
    (/^[0-9a-f]+$/.test(plain) ? all.find(each => each.id.startsWith(plain)) : undefined)
  );
}

/** Finds a container, or throws Docker's "No such container" error. */
export function containerOf(world: World, host: string, name: string): ContainerView {
  const container = findContainer(world, host, name);
  if (container === undefined) throw new DockerFailure(`Error response from daemon: No such container: ${name}`);
  return container;
}

/** Formats a time as Docker does, with nine decimal places. */
export function dockerTime(at: number | undefined): string {
  return at === undefined ? '0001-01-01T00:00:00Z' : new Date(at).toISOString().replace(/(\.\d{3})Z$/, '$1000000Z');
}

/** Parses a time option: a duration before now (`15m`), seconds since 1970, or a date. Returns undefined for anything else. */
export function parseTime(text: string, now: number): number | undefined {
  if (/^(\d+(\.\d+)?(ms|h|m|s))+$/.test(text)) {
    const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|h|m|s)/g)];
    const units: Record<string, number> = {ms: 1, s: 1000, m: 60_000, h: 3_600_000};
    return now - parts.reduce((sum, [, count, unit = 's']) => sum + Number(count) * (units[unit] ?? 0), 0);
  }
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text) * 1000;
  const parsed = Date.parse(text);
  return Number.isNaN(parsed) ? undefined : parsed;
}
