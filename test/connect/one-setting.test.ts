import pg from 'pg';
import {expect, test} from 'vitest';
import {handoverOf} from '../../source/connect/handover.ts';
import {languageNamed, languages, settingFor} from '../../source/connect/one-setting.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';

const facts = {hosts: [], monitor: undefined, formationUri: undefined, monitorUri: undefined};
const handover = {...handoverOf(clusterOf({}), facts), user: 'shop', sslMode: 'require', password: 'a@b&c/d%e'};

test.each(languages)('the setting for %s is one word with the password, and depends on no single VM', language => {
  const {url, needsRouter} = settingFor(language, handover);
  expect(url).toMatch(/^\S*a%40b%26c%2Fd%25e\S*$/);
  expect(url.match(/[\d.]+(?=:5\d{3})/g)).toEqual(
    needsRouter ? ['127.0.0.1'] : ['10.0.0.11', '10.0.0.12', '10.0.0.13'],
  );
});

test('node-postgres reads its setting as printed, and accepts a self-signed certificate', () => {
  const client = new pg.Client({connectionString: settingFor('node', handover).url});
  expect(client).toMatchObject({port: 5000, password: 'a@b&c/d%e', ssl: {rejectUnauthorized: false}});
});

test('a language may be typed as people call it', () => {
  expect(['TypeScript', ' Kotlin ', 'ruby', 'constructor'].map(languageNamed)).toEqual([
    'node',
    'java',
    'other',
    undefined,
  ]);
});
