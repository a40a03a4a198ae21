import {afterEach, expect, test, vi} from 'vitest';
import {openPager} from '../../../source/commands/console/open-pager.ts';

afterEach(() => vi.unstubAllEnvs());

test('without a folder for temporary files, the pager is not opened and the console says why', async () => {
  vi.stubEnv('TMPDIR', '/nothing/is/here');
  const terminal = {suspend: () => expect.unreachable('the console keeps the terminal'), resume: () => undefined};
  const shown = await openPager([{text: 'a line', done: 1}], terminal, {});
  expect(shown).toMatchObject({
    ok: false,
    problem: {message: expect.stringContaining('the pager could not be opened')},
  });
});
