import {latest} from '../../sample.ts';
import type {Container, HostSnapshot} from '../../snapshot.ts';

/**
 * A start of a VM or of its Docker at `until`, by the VM's clock. `from` is when its first container stopped for that. A `boot` has no sign of a
 * shutdown before it, so both times are the same.
 */
export type HostRestart = {host: string; kind: 'reboot' | 'docker' | 'boot'; from: number; until: number};

/** Docker stops all its containers within this time, and starts them within it. */
const togetherMs = 180_000;
/** A VM that stays off for longer was not merely rebooted. */
const rebootMs = 600_000;
/** Docker that stays away for longer was not merely restarted. */
const restartMs = 60_000;

/** The evidence is Docker's record of each container: after a power cut, the recorded end is later than the start of Docker. */
export function lastRestartOf({name: host, boot, containers}: HostSnapshot): HostRestart | undefined {
  const {at, dockerAt = at} = latest(boot)?.value ?? {};
  if (at === undefined || dockerAt === undefined) return undefined;
  const from = stopBefore(dockerAt, latest(containers)?.value ?? []);
  if (from !== undefined && from > at) return {host, kind: 'docker', from, until: dockerAt};
  if (from !== undefined && at - from < rebootMs) return {host, kind: 'reboot', from, until: at};
  return {host, kind: 'boot', from: at, until: at};
}

/** When the containers that Docker has started at its own start began to stop. */
function stopBefore(start: number, containers: readonly Container[]): number | undefined {
  const ends = containers.flatMap(({startedAt = 0, finishedAt = start}) =>
    finishedAt < start && startedAt > start && startedAt - start < togetherMs ? finishedAt : [],
  );
  const last = Math.max(...ends);
  return ends.length === 0 ? undefined : Math.min(...ends.filter(end => last - end < togetherMs));
}

export function formatRestart({host, kind, from, until}: HostRestart): string {
  if (kind === 'docker') return `Docker on ${host} was ${until - from < restartMs ? 'restarted' : 'stopped'}`;
  return kind === 'reboot' ? `${host} was rebooted` : `${host} booted`;
}
