import {median} from '../test/bench/statistics.ts';
import {readResults} from '../test/lab/truth/results.ts';

/** How soon the verdict is correct after a fault, measured on the lab. */
export function measuredTable(): readonly string[] {
  const results = readResults();
  const row = (what: string, field: 'wrong' | 'shownAfter' | 'clearedAfter') => {
    const seconds = results.map(each => each[field] ?? Number.POSITIVE_INFINITY);
    return `| ${what} | ${median(seconds)} s | ${Math.max(...seconds)} s |`;
  };
  return [
    `| in ${results.length} faults | median | worst |`,
    '|---|--:|--:|',
    row('the verdict contradicts the application, from the fault to the end of the repair', 'wrong'),
    row('until the first finding names the cause', 'shownAfter'),
    row('the finding stays after the repair', 'clearedAfter'),
  ];
}
