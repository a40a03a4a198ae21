import {expect, test} from 'vitest';
import {followTransfer} from '../../../source/actions/run/transfer.ts';

test('a long copy shows the time that is left, once its rate is known', () => {
  let seconds = 0;
  const noteOf = followTransfer(() => seconds * 1000);
  const texts = [0, 1, 6].map(at => {
    seconds = at;
    return noteOf({what: 'copied', bytes: at * 1024 ** 2, totalBytes: 606 * 1024 ** 2})?.text;
  });
  expect(texts.map(text => text?.split(', ')[2])).toEqual([undefined, undefined, '10 min left']);
});
