import {describe, expect, test} from 'vitest';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {withoutSilentDns} from '../../../source/ssh/transport/silent-dns.ts';

describe('a name server that is silent', () => {
  const never = new Promise<never>(() => undefined);

  test('loses the canonical name of a host, but does not delay the start', async () => {
    const asked: string[] = [];
    const answer = await withoutSilentDns(options => {
      asked.push(options.join(' '));
      return options.length === 0 ? never : Promise.resolve({ok: true, value: 'settings'});
    }, 1);
    expect(answer).toEqual({ok: true, value: 'settings'});
    expect(asked).toEqual(['', '-o CanonicalizeHostname=no']);
  });

  test('may also answer that there is no such name', async () => {
    const answer = withoutSilentDns(options =>
      Promise.resolve(options.length === 0 ? bad('configuration', 'Could not resolve host') : good('settings')),
    );
    expect(await answer).toEqual(good('settings'));
    const broken = () => Promise.resolve(bad('configuration', 'line 2: Bad configuration option'));
    expect(await withoutSilentDns(broken)).toEqual(await broken());
  });

  test('is not bypassed while it answers', async () => {
    const ask = (options: readonly string[]) => Promise.resolve({ok: true, value: options.length} as const);
    expect(await withoutSilentDns(ask)).toEqual({ok: true, value: 0});
  });
});
