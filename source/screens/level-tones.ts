import type {Level} from '../cluster/assessment.ts';
import type {Tone} from '../terminal/style.ts';

/** The colour of each verdict level. */
export const levelTones: Readonly<Record<Level, Tone>> = {
  healthy: 'ok',
  degraded: 'warning',
  changing: 'warning',
  blocked: 'danger',
  down: 'danger',
  unknown: 'warning',
};

/** The label and the colour of a verdict. Hosts without a cluster show as NEW, not as an outage. */
export function levelSpan({level, isCreated}: {level: Level; isCreated?: boolean | undefined}): {
  text: string;
  tone: Tone;
} {
  return isCreated === false ? {text: 'NEW', tone: 'warning'} : {text: level.toUpperCase(), tone: levelTones[level]};
}
