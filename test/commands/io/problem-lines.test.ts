import {expect, test} from 'vitest';
import {problemLines} from '../../../source/commands/io/problem-lines.ts';

test('the words of a server in a problem do not control the terminal', () => {
  const lines = problemLines({
    kind: 'query',
    message: 'the monitor refused a query: \u001b]0;evil\u0007no',
    detail: 'first\u001b[2J\nsecond',
    remedy: 'check its log',
  });
  expect(lines).toEqual(['pgaf: the monitor refused a query: no', '  first', '  second', '  check its log']);
});
