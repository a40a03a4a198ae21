import {errorTexts} from '../source/explanations/error-texts.ts';
import {explainedCodes} from '../source/explanations/explained-codes.ts';
import {median} from '../test/bench/statistics.ts';
import {firstAnswers} from '../test/cluster/verdict/first-answers.ts';
import {readResults} from '../test/lab/truth/results.ts';

export function messagesTable(): readonly string[] {
  const rows = explainedCodes().flatMap(({code, name}) => {
    const messages = errorTexts.filter(each => each.code === code).map(({message}) => `\`${message}\``);
    const anchor = `${code} ${name}`
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-');
    return messages.length === 0 ? [] : `| ${messages.join(', ')} | [${code}](#${anchor}) |`;
  });
  return ['| message | code |', '|---|---|', ...rows];
}

/** How soon the verdict is correct after a fault, measured in the simulated cluster. */
export function delaysTable(): readonly string[] {
  const rows = firstAnswers().map(({fault, seconds, level}) => `| ${fault} | ${seconds} s | ${level} |`);
  return ['| fault | correct after | verdict after 10 s |', '|---|---|---|', ...rows];
}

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
