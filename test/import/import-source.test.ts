import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {parseImportSource} from '../../source/import/import-source.ts';

test.each([
  ['postgres://shop:secret@db:5433/shop', 'postgresql://shop@db:5433/shop', 'secret'],
  [' postgresql://shop@db/shop\n', 'postgresql://shop@db/shop', undefined],
  ['postgres://shop:p@ss/w#r?d%@db/shop?sslmode=require', 'postgresql://shop@db/shop?sslmode=require', 'p@ss/w#r?d%'],
  ['postgres://shop@azure:x@db/shop', 'postgresql://shop%40azure@db/shop', 'x'],
  ['jdbc:postgresql://db:5432/shop?user=shop&password=a@b', 'postgresql://db:5432/shop?user=shop', 'a@b'],
  ['postgresql+psycopg://shop:x@[::1]:1,two:2/shop?schema=public', 'postgresql://shop@[::1]:1,two:2/shop', 'x'],
])('the URL %j loses its password, and the parameters of a driver', (typed, url, password) => {
  expect(parseImportSource(typed)).toEqual({ok: true, value: {kind: 'server', url, password}});
});

test.each(['mysql://shop:secret@db/shop', 'host=db password=secret', 'postgres://'])(
  '%s is refused, and not repeated',
  typed => {
    expect(parseImportSource(typed)).toMatchObject({ok: false});
    expect(JSON.stringify(parseImportSource(typed))).not.toContain('secret');
  },
);

test('any password of one line comes back, and is not in the URL', async () => {
  const password = fc.string({unit: 'grapheme', minLength: 1}).filter(each => !each.includes('\n'));
  await fc.assert(
    fc.property(password, fc.boolean(), (secret, isRaw) => {
      const typed = isRaw && !/%/.test(secret) ? secret : encodeURIComponent(secret);
      expect(parseImportSource(`postgres://shop:${typed}@db/shop`)).toEqual({
        ok: true,
        value: {kind: 'server', url: 'postgresql://shop@db/shop', password: secret},
      });
    }),
    {examples: [['a?b=c', true]]},
  );
});
