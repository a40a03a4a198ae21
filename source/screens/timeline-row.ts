import type {Level} from '../cluster/assessment.ts';
import {marksFor} from '../terminal/marks.ts';
import type {Stretch, Timeline} from '../triage/recording/player.ts';
import type {Appearance} from './appearance.ts';
import {levelTones} from './header.ts';
import {painted, type Row, rowWidth} from './row.ts';

const {levels: heights, vertical} = marksFor(true);

/** The higher, the worse. */
const marks: Readonly<Record<Level, string>> = {
  healthy: heights[0] ?? '',
  degraded: heights[2] ?? '',
  changing: heights[3] ?? '',
  unknown: '?',
  blocked: heights[5] ?? '',
  down: heights[7] ?? '',
};
const worstFirst: readonly Level[] = ['down', 'blocked', 'unknown', 'changing', 'degraded', 'healthy'];

const dayMs = 86_400_000;

/** A recording on one row: when it begins and ends, the verdict along it, and where the person is. Blank: no console was open. */
export function timelineRow(
  {stretches, isPaused, speed}: Timeline,
  at: number,
  columns: number,
  appearance: Appearance,
): Row {
  const [from, to] = [stretches[0]?.from ?? at, stretches.at(-1)?.to ?? at];
  const isLong = to - from > dayMs / 2;
  const time = (moment: number) =>
    isLong ? `${appearance.day(moment)} ${appearance.timeOfDay(moment).slice(0, 5)}` : appearance.timeOfDay(moment);
  const begin: Row = [{text: ` ${time(from)} `}];
  const end: Row = [
    {text: ` ${time(to)}`},
    ...(isPaused ? [painted('  paused', 'bold')] : speed === 1 ? [] : [{text: `  ${speed} times as fast`}]),
    {text: ' '},
  ];
  const width = Math.max(1, columns - rowWidth(begin) - rowWidth(end));
  const lasts = Math.max(1, to - from);
  const here = Math.min(width - 1, Math.max(0, Math.floor(((at - from) / lasts) * width)));
  const cells = Array.from({length: width}, (_, index) => {
    if (index === here) return painted(vertical, 'bold', 'inverse');
    const level = worstIn(stretches, from + (index / width) * lasts, from + ((index + 1) / width) * lasts);
    return level === undefined ? {text: ' '} : painted(marks[level], levelTones[level]);
  });
  return [...begin, ...cells, ...end];
}

function worstIn(stretches: readonly Stretch[], from: number, to: number): Level | undefined {
  const found = new Set(stretches.filter(each => each.from < to && each.to >= from).map(({level}) => level));
  return worstFirst.find(level => found.has(level));
}
