import {expect, test} from 'vitest';
import {defaultBootstrap} from '../../source/config/configuration.ts';
import {namedLogin} from '../../source/connect/named-login.ts';

const settings = {
  ...defaultBootstrap,
  database: {name: 'shop', user: 'web', logins: ['jobs'], from: []},
  databases: [{name: 'blog', user: 'blog', reader: 'board', from: []}],
};

test.each([
  [{}, undefined],
  [{login: 'jobs'}, 'jobs of shop'],
  [{login: 'board'}, 'board of blog'],
  [{database: 'blog', reader: true}, 'board of blog'],
  [{reader: true}, 'this database has no read-only login'],
  [{database: 'blog', login: 'jobs'}, 'blog has no login jobs'],
])('the options %j of connect mean: %s', (options, expected) => {
  const named = namedLogin(settings, options);
  expect(named.ok ? named.value && `${named.value.user} of ${named.value.name}` : named.problem.message).toBe(expected);
});
