import {singleQuoteWord} from '../../text/quoting.ts';
import type {Container} from '../snapshot.ts';
import {advice, onHost, type Remedy} from './remedy.ts';

/**
 * R36: after a power cut the /tmp of a container that has no tmpfs still holds the pidfile of pg_autoctl. The new process has the same
 * number, takes itself for another one that runs, and ends; Docker starts it again, for ever. A restart helps nothing, and neither do new data.
 */
export function stalePidfileRemedy(container: Container, host: string): Remedy {
  const {compose, name, stalePidfile = ''} = container;
  if (compose !== undefined && keepsItsHome(container)) {
    const {command, directory, service} = compose;
    const recreate = `cd ${singleQuoteWord(directory)} && ${command} up -d --force-recreate --no-deps ${singleQuoteWord(service)}`;
    return advice`${onHost(host, recreate)}. Its data and configuration are on a volume and stay. Then add \`tmpfs: /tmp\` to this service`;
  }
  // pg_autoctl removes a pidfile whose process does not exist. Without a volume for its home, a new container would know no monitor (R16).
  const replace = `echo 999999 >/tmp/pidfile && chmod 644 /tmp/pidfile && docker cp /tmp/pidfile ${name}:${singleQuoteWord(stalePidfile)} && docker restart ${name}`;
  return advice`${onHost(host, replace)}. Do not create the container again: its configuration is not on a volume`;
}

/** A volume covers the folder above PGDATA, where pg_autoctl has its configuration and its state as well. */
function keepsItsHome({mounts = [], making}: Container): boolean {
  const data = making?.dataDirectory;
  return data !== undefined && mounts.some(mount => data.startsWith(`${mount.replace(/\/$/, '')}/`));
}
