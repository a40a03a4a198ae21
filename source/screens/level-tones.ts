import type {Level} from '../cluster/assessment.ts';
import type {Tone} from '../terminal/style.ts';

/** How a level looks beside its word. */
export const levelTones: Readonly<Record<Level, Tone>> = {
  healthy: 'ok',
  degraded: 'warning',
  changing: 'warning',
  blocked: 'danger',
  down: 'danger',
  unknown: 'warning',
};

/** The word and the tone of a verdict. Bare hosts are not an outage. */
export function levelSpan({level, isCreated}: {level: Level; isCreated?: boolean | undefined}): {
  text: string;
  tone: Tone;
} {
  return isCreated === false ? {text: 'NEW', tone: 'warning'} : {text: level.toUpperCase(), tone: levelTones[level]};
}
