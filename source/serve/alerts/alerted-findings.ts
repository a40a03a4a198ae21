import {hash} from 'node:crypto';
import type {Assessment, Finding} from '../../cluster/assessment.ts';
import type {AlertedFinding, AlertMemory} from './memory.ts';

type AlertedFindings = AlertMemory['troubles'];

/** pgaf remembers a reported finding this long after it has gone. So a finding that comes and goes causes one message. */
const reportedKeptMs = 30 * 60_000;
const unreportedKeptMs = 5 * 60_000;
/** Damage that returns after its repair is news. This only covers a new leader that has not read the node yet. */
const damageKeptMs = 60_000;

/** The findings whose severity is warning or critical, the worst first. A planned outage has a rule of its own. */
export function alertableFindings({findings}: Assessment): readonly Finding[] {
  return findings.filter(({severity, code}) => severity !== 'info' && code !== 'R54');
}

/** A finding is news again when it becomes critical, or gets another cause. A cause may quote a statement, so only its hash is stored. */
export function alertedFindingKey({code, node, severity, cause}: Finding): string {
  return `${severity} ${code} ${node ?? ''}${cause === undefined ? '' : ` ${hash('sha256', cause).slice(0, 8)}`}`;
}

/** Stands for what a finding says, without its measurements. An exit status in brackets stays. Two findings with the same key have the same cause. */
export function causeKey(finding: Finding): string {
  const words = finding.title.replaceAll(/(?<!\()\b\d[\d.,]*( ?(?:m?s|min|h|d|[kMGT]?B)\b)?/g, '');
  return hash('sha256', JSON.stringify([finding.code, finding.node, finding.cause ?? words])).slice(0, 8);
}

/** Notes which findings have appeared and which have gone. */
export function trackAlertedFindings(before: AlertedFindings, assessment: Assessment, at: number): AlertedFindings {
  const present = alertableFindings(assessment).map((finding): [string, AlertedFinding] => {
    const known = before[alertedFindingKey(finding)];
    const isStill = known !== undefined && known.goneAt === undefined;
    const times = (known?.times ?? 0) + 1;
    // It is no news that pgaf no longer knows a cause.
    const [, explained] =
      Object.entries(before).find(([key, {told}]) => told && key.startsWith(`${alertedFindingKey(finding)} `)) ?? [];
    return [
      alertedFindingKey(finding),
      isStill ? known : {node: finding.node, since: at, times, told: known?.told ?? explained?.told},
    ];
  });
  const gone = Object.entries(before).flatMap(([key, trouble]): [string, AlertedFinding][] => {
    const {goneAt = at, told} = trouble;
    const keptMs = key.includes(' damaged-node ')
      ? damageKeptMs
      : told === undefined
        ? unreportedKeptMs
        : reportedKeptMs;
    return at - goneAt < keptMs ? [[key, {...trouble, goneAt}]] : [];
  });
  return Object.fromEntries([...gone, ...present]);
}

/** The present findings that no message has covered, if `isDue` holds for them. */
export function unreported(
  troubles: AlertedFindings,
  assessment: Assessment,
  isDue: (trouble: AlertedFinding, finding: Finding) => boolean,
): readonly Finding[] {
  return alertableFindings(assessment).filter(finding => {
    const trouble = troubles[alertedFindingKey(finding)];
    return trouble !== undefined && trouble.told === undefined && isDue(trouble, finding);
  });
}

/** Notes that a message has covered the present findings. */
export function asReported(
  troubles: AlertedFindings,
  reportedAs: NonNullable<AlertedFinding['told']>,
): AlertedFindings {
  const marked = (trouble: AlertedFinding) =>
    trouble.goneAt === undefined ? {...trouble, told: trouble.told ?? reportedAs} : trouble;
  return Object.fromEntries(Object.entries(troubles).map(([key, trouble]) => [key, marked(trouble)]));
}

/**
 * Forgets the findings of an incident that have gone. A new message no longer names them, so their return is news. That is not so if the cluster has
 * not been well since: the symptoms of one fault take turns.
 */
export function withoutGone({troubles, unwellSince = Number.POSITIVE_INFINITY}: AlertMemory): AlertedFindings {
  return Object.fromEntries(
    Object.entries(troubles).filter(
      ([, {goneAt, told}]) => goneAt === undefined || told === 'warning' || goneAt > unwellSince,
    ),
  );
}
