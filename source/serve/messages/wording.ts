import type {Assessed} from '../../cluster/assess.ts';
import type {Finding} from '../../cluster/assessment.ts';
import {duration} from '../../text/duration.ts';
import {sentence} from '../../text/words.ts';
import {primariesOf} from './conditions.ts';
import type {Gap} from './memory.ts';

/** A message names this many findings besides the first. */
const mostOthers = 3;

/** The verdict in one line, as the header of the console shows it. */
export function verdictLine({assessment: {verdict}}: Assessed): string {
  return `${verdict.level.toUpperCase()}: ${verdict.summary}`;
}

/** The first finding with its remedy, and the titles of the next ones. */
export function causeLines([first, ...others]: readonly Finding[], label = 'Cause'): readonly string[] {
  if (first === undefined) return [];
  const more = others.length - mostOthers;
  return [
    `${label}: ${first.title} (${first.code})`,
    `What to do: ${first.remedy}`,
    ...others.slice(0, mostOthers).map(({title, code}) => `Also: ${title} (${code})`),
    ...(more > 0 ? [`And ${more} more.`] : []),
  ];
}

export function gapWords({isMost}: Gap, seconds: number): string {
  return `${isMost ? 'at most' : 'about'} ${duration(Math.max(1, seconds))} without writes`;
}

export function primaryLines(before: string | null, assessed: Assessed): readonly string[] {
  const now = primariesOf(assessed);
  return before === null || now === null || before === now ? [] : [`The primary has moved from ${before} to ${now}.`];
}

/** Names the routers whose applications still cannot write, although the cluster accepts writes. */
export function goneRouterLines({assessment: {routers = []}}: Assessed): readonly string[] {
  const gone = routers.filter(({state}) => state === 'down').map(({host, port}) => `${host}:${port}`);
  return gone.length === 0 ? [] : [`An application cannot write through a router that is gone: ${gone.join(', ')}.`];
}

export function asLine(words: string): string {
  return `${sentence(words)}.`;
}
