import {gapLength} from '../time-text.ts';
import type {StoryFact, StoryLine} from './story-line.ts';
import type {WriteGap} from './write-gaps.ts';

const waiting = 'commits wait: no standby acknowledges them';
const waitedFor = 'commits get through again, after ';

/** The story leaves out commits that waited for less than this, because a standby only reconnected. */
const briefMs = 2000;

/** When commits waited for a standby, as a console saw it. Neither the monitor nor the logs record that. */
export function commitStory(gaps: readonly WriteGap[]): readonly StoryFact[] {
  return gaps.flatMap(({from, until, isWait, sawBegin, sawEnd}): readonly StoryFact[] => {
    if (isWait !== true || (until !== null && until - from < briefMs)) return [];
    const begin: StoryFact = {at: from, source: 'pgaf', about: null, text: waiting, tone: 'bad'};
    if (until === null) return [begin];
    const length = gapLength((until - from) / 1000, {isLeast: !sawBegin || !sawEnd, isMost: false});
    return [begin, {...begin, at: until, text: `${waitedFor}${length}`, tone: 'good'}];
  });
}

/** The lines of a story that report that nobody could write, although the primary stayed the same. */
export function waitLines(lines: readonly StoryLine[]): readonly StoryLine[] {
  return lines.filter(({source, text}) => source === 'pgaf' && (text === waiting || text.startsWith(waitedFor)));
}
