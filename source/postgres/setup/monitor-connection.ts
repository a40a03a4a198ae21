import type {MonitorConnectivity} from '../../cluster/readings/containers/keeper-process.ts';

/**
 * Shell lines that print one line for `parseMonitorConnection`, after `prefix`. They read the monitor's connection string in the file `configuration`, and
 * print only numbers of it, because it may have a password. They ask no name server.
 */
export function monitorConnectionLines(prefix: string): string {
  return `
address=$(sed -n 's/^monitor *= *//p' "$configuration")
name=$(printf '%s\\n' "$address" | sed -n -E -e 's,^[a-z]+://([^/]*@)?(\\[[^]]*|[^:/?]+).*,\\2,p' -e t -e 's/(^|.*[ ?&])host=([^ &]*).*/\\2/p')
case $address in *hostaddr=*) name= ;; esac
lookup=none
case $name in '' | /* | *:*) ;; *[!0-9.]*) getent -s files ahosts "$name" >/dev/null || lookup=dns ;; esac
case $address in '' | PG_AUTOCTL_DISABLED) ;; *)
  echo "${prefix} $lookup" $(printf '%s\\n' "$address" | grep -o -E '(tcp_user_timeout|keepalives_idle|keepalives_interval)=[0-9]+') ;;
esac`.trim();
}

/** Linux's default time until the first keepalive probe, and between two probes. */
const usualIdleSeconds = 7200;
const usualIntervalSeconds = 75;
/** Without tcp_user_timeout, Linux repeats an unanswered packet for about this long. */
const usualRepeatSeconds = 925;

/** Parses the words that `monitorConnectionLines` prints after its prefix. Returns undefined for any other text. */
export function parseMonitorConnection(words: string): MonitorConnectivity | undefined {
  const [lookup] = words.split(' ');
  if (lookup !== 'dns' && lookup !== 'none') return undefined;
  // For libpq, 0 means the default of the system.
  const value = (name: string) => Number(new RegExp(` ${name}=(\\d+)`).exec(words)?.[1] ?? 0);
  const probe = (value('keepalives_idle') || usualIdleSeconds) + (value('keepalives_interval') || usualIntervalSeconds);
  const repeat = value('tcp_user_timeout') / 1000 || usualRepeatSeconds;
  return {usesDns: lookup === 'dns', deadPeerSeconds: Math.max(probe, repeat)};
}
