import {duration} from '../../../text/duration.ts';
import {number, parseJsonObject, text} from '../../../text/json.ts';
import {utcText} from '../../../text/utc-text.ts';
import {type ClusterTime, clusterClock} from '../../cluster-clock.ts';
import {latest, type Sample} from '../../sample.ts';

/**
 * A person's decision that no alert is sent until a time. Every node keeps it as JSON in a parameter of PostgreSQL, and the watchers remember it. The
 * highest `serial` counts, and an early end has 0 as `until`. Times are milliseconds since 1970, by the cluster's clock.
 *
 * It is no part of the `ClusterNote`, because a note that is written on the wrong side of a partition must not outrank the fencing of a lost VM.
 */
export type AlertSilence = {serial: number; by: string; until: number};

export const silenceParameter = 'pgaf.silence';

export const longestSilenceMs = 24 * 3_600_000;
/** The clocks of two machines may differ by this much. A silence that reaches further comes from a wrong clock, and does not count. */
const skewMs = 3_600_000;

type SilencedCluster = {
  time?: ClusterTime | undefined;
  hosts: readonly {
    name: string;
    postgres: Sample<{silence?: AlertSilence}> | undefined;
    watching?: Sample<{silence?: AlertSilence | null | undefined}> | undefined;
  }[];
};

export function silenceText(silence: AlertSilence): string {
  return JSON.stringify({format: 1, ...silence});
}

export function parseSilence(source: string | undefined): AlertSilence | undefined {
  const stored = source ? parseJsonObject(source) : undefined;
  const [serial, until] = [number(stored?.serial), number(stored?.until)];
  if (stored?.format !== 1 || serial === undefined || until === undefined) return undefined;
  return {serial, by: text(stored.by) ?? 'somebody', until};
}

/** The last decision that a node or a watcher has reported, whether or not it has ended. */
export function lastSilence({hosts}: SilencedCluster, known?: AlertSilence): AlertSilence | undefined {
  const all = hosts.flatMap(({postgres, watching}) => [
    latest(postgres)?.value.silence,
    latest(watching)?.value.silence,
  ]);
  return all.reduce<AlertSilence | undefined>(
    (last, each) => (each && each.serial > (last?.serial ?? 0) ? each : last),
    known,
  );
}

/** The silence that lasts now. `now` is by this machine's clock. */
export function silenceInForce(cluster: SilencedCluster, now: number, known?: AlertSilence): AlertSilence | undefined {
  const silence = lastSilence(cluster, known);
  const leftMs = (silence?.until ?? 0) - clusterClock(cluster, now);
  return leftMs > 0 && leftMs <= longestSilenceMs + skewMs ? silence : undefined;
}

/** The time that is left, without the seconds that would cause a redraw each. */
export function formatTimeLeft({until}: AlertSilence, cluster: SilencedCluster, now: number): string {
  const minutes = Math.ceil((until - clusterClock(cluster, now)) / 60_000);
  return minutes < 3 ? `${minutes} min` : duration(minutes * 60);
}

/** Says who has silenced the alerts, and until when. `before` is typed before a command. */
export function silenceLines(cluster: SilencedCluster, now: number, before: 'pgaf ' | ':'): readonly string[] {
  const silence = silenceInForce(cluster, now);
  if (silence === undefined) return [];
  return [`alerts are SILENCED by ${silence.by} until ${utcText(silence.until)}; to end that: ${before}silence off`];
}
