import {expect, test} from 'vitest';
import {stringify} from 'yaml';
import {parseConfiguration} from '../../../source/config/parsing/parse-configuration.ts';
import {readSecret, secretOf} from '../../../source/config/receivers.ts';
import {configurationJsonSchema} from '../../../source/config/schema/configuration-schema.ts';
import {record, records} from '../../../source/text/json.ts';

type Path = readonly (string | 0)[];

/** The path of every value that the schema allows. A mapping with free keys gets the key `any`. */
function pathsIn(schema: unknown, path: Path = []): readonly Path[] {
  const {properties, items, additionalProperties, anyOf} = record(schema);
  return [
    path,
    ...Object.entries(record(properties)).flatMap(([key, inner]) => pathsIn(inner, [...path, key])),
    ...(items === undefined ? [] : pathsIn(items, [...path, 0])),
    ...(typeof additionalProperties === 'object' ? pathsIn(additionalProperties, [...path, 'any']) : []),
    ...records(anyOf).flatMap(form => pathsIn(form, path).slice(1)),
  ];
}

const paths = pathsIn(configurationJsonSchema());
const placed = (path: Path, value: unknown) =>
  path.reduceRight((inner, part) => (part === 0 ? [inner] : {[part]: inner}), value);
const said = (text: string) => {
  const parsed = parseConfiguration(text, 'pgaf.yaml');
  return parsed.ok ? '' : JSON.stringify(parsed.problem);
};

/** Each secret, and the part of it that must not be printed. */
const secrets = [
  ['qZ7vXk2mPwLd9/RtY4bN/cHs8JfUe3GaV6iKo1Tx', 'Xk2m'],
  ['hunter2x', 'unter2'],
  ['postgres://shop:Tr0ub4dor@db/shop', 'Tr0ub'],
  ['host all all Tr0ub4dor! md5', 'Tr0ub'],
  [731_946_285_017, '946285'],
] as const;

test('the schema has the keys that hold secrets', () => {
  expect(paths.map(path => path.join('.'))).toEqual(
    expect.arrayContaining([
      'clusters.0.backup.archive.s3.secret',
      'clusters.0.backup.archive.s3.key.file',
      'heartbeat',
    ]),
  );
});

test.each(secrets)('no key of the file prints %s, as its value or as a key below it', (secret, part) => {
  const printing = paths.filter(path =>
    [secret, {[secret]: null}].some(value => said(stringify(placed(path, value))).includes(part)),
  );
  expect(printing).toEqual([]);
});

test.each([...'|>!&*%@`"\'[{,?#', '"\\x'])('a secret that begins with %s is not printed', sign => {
  expect(said(`clusters:\n  - backup:\n      archive:\n        s3:\n          secret: ${sign}Tr0ub4dor\n`)).toMatch(
    /^(?!.*Tr0).*pgaf\.yaml:/,
  );
});

test.each(['environment', 'file'] as const)('a secret in place of the name of its %s is not printed', async kind => {
  for (const [secret, part] of [secrets[0], ['AKIAQ7VXK2MPWLD9RTY4', 'VXK2']]) {
    const place = secretOf(kind === 'file' ? {file: secret} : {environment: secret}, {
      directory: '/etc',
      homeDirectory: '/',
    });
    expect(await readSecret(place, {})).toMatchObject({problem: {message: expect.not.stringContaining(part)}});
  }
});
