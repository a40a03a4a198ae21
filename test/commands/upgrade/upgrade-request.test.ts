import {expect, test} from 'vitest';
import {upgradeRequestOf} from '../../../source/commands/upgrade/upgrade-request.ts';

const none = {to: undefined, image: undefined, rehearse: false, back: false, deleteOld: false};

test.each([
  [{}, {kind: 'continue'}],
  [{back: true}, {kind: 'back'}],
  [{deleteOld: true}, {kind: 'delete-old'}],
  [{to: '17'}, {kind: 'upgrade', target: {major: 17, image: 'pgaf-postgres:17'}}],
  [
    {to: '18', image: 'ours/postgres:18', rehearse: true},
    {kind: 'rehearse', target: {major: 18, image: 'ours/postgres:18'}},
  ],
])('pgaf upgrade %j means %j', (flags, order) => {
  expect(upgradeRequestOf({...none, ...flags})).toEqual({ok: true, value: order});
});

test.each([
  [{rehearse: true}, '--rehearse needs --to'],
  [{rehearse: true, back: true}, '--rehearse needs --to'],
  [{to: '17', back: true}, 'only one of'],
  [{to: '17.2'}, 'a major version'],
  [{to: '15'}, 'from 16 on'],
  [{to: '18'}, 'builds no image of PostgreSQL 18'],
  [{to: '17', image: '--privileged'}, 'no name of an image'],
])('pgaf upgrade %j is refused', (flags, words) => {
  expect(upgradeRequestOf({...none, ...flags})).toMatchObject({
    ok: false,
    problem: {message: expect.stringContaining(words)},
  });
});
