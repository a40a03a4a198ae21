import {lookup} from 'node:dns/promises';
import {BlockList, isIP} from 'node:net';
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {stringify} from 'yaml';
import {isInNetwork} from '../../source/cluster/setup/network.ts';
import {parseAddress} from '../../source/config/address.ts';
import {bootstrapSettings} from '../../source/config/bootstrap-settings.ts';
import {parseConfiguration} from '../../source/config/parsing/parse-configuration.ts';
import {archiveSchema} from '../../source/config/schema/archive-schema.ts';

function parsed({bootstrap = {}, host = {}, top = {}}: {bootstrap?: object; host?: object; top?: object}) {
  const hosts = [{name: 'vm1', node: {container: 'pg_node1'}, ...host}];
  return parseConfiguration(stringify({...top, clusters: [{name: 'orders', bootstrap, hosts}]}), 'pgaf.yaml');
}

const database = (from: string, name = 'shop') => ({name, user: name, from: [from]});
const rule = (address: string) => `hostssl  all all ${address}  md5`;
const messageOf = (outcome: ReturnType<typeof parsed>) => (outcome.ok ? 'accepted' : outcome.problem.message);

/** The address as a bootstrap gets it from `database`, `databases` and `hba`. */
function written(from: string) {
  const outcome = parsed({bootstrap: {database: database(from), databases: [database(from, 'b')], hba: [rule(from)]}});
  const entry = outcome.ok ? outcome.value.content.clusters[0]?.bootstrap : undefined;
  const settings = entry && bootstrapSettings(entry);
  return settings ? [settings.database?.from, settings.databases?.[0]?.from, settings.hba].flat() : messageOf(outcome);
}

test.each([
  ['10.0.5.7', '10.0.5.7/32'],
  ['fd00::7', 'fd00::7/128'],
])('the bare address %s is one host', (from, host) => {
  expect(written(from)).toEqual([host, host, rule(host)]);
});

test.each([
  ...['10.0.5.0/24', '10.0.5.7/24', '0.0.0.0/0', '::/0', 'fd00::/8', '::ffff:10.0.5.0/120', 'all', 'samenet'],
  ...['0/0', '192.168.0/24', '10.000.005.000/24', 'samehost', 'app_1', '.example.com', '10.0.5.7.example.com'],
])('the network %s is accepted, and stays as it is written', from => {
  expect(written(from)).toEqual([from, from, rule(from)]);
});

test.each([
  ['10.0.5/24', 'it would be read as 10.0.0.5/24: write 10.0.5.0/24'],
  ['10/8', 'it would be read as 0.0.0.10/8: write 10.0.0.0/8'],
  ['010.000.005.000/24', 'it would be read as 8.0.5.0/24: write 10.0.5.0/24'],
  ['10.0.09.0/24', 'a leading zero means an octal number: write 10.0.9.0/24'],
  ['ALL', 'would take it for a host name: write all'],
  ['10.0.5.1-10.0.5.9', 'a range is no address'],
  ['10.0.5.1-9', 'a range is no address'],
  ['10.0.5.x', 'a range is no address'],
  ['10.0.5.256/32', 'four numbers from 0 to 255'],
  ['10.0.5', 'four numbers from 0 to 255'],
  ['10.0.5.0/33', 'at most 32'],
  ['fd00::/129', 'at most 128'],
  ['10.0.5.0/255.255.255.0', 'one number after the slash'],
  ['10.0.5.7:5432', 'without a port'],
  ['app.example.com/32', 'a host name cannot have a length'],
])('%s is refused by every key with its cause', (from, cause) => {
  const sections = [
    {database: database(from)},
    {databases: [database(from)]},
    {hba: [rule(from)]},
    {router: {from: [from]}},
  ];
  for (const bootstrap of sections) expect(messageOf(parsed({bootstrap}))).toContain(cause);
});

test('the address of a machine is read in the same way', () => {
  for (const key of ['name', 'address', 'clusterAddress']) {
    expect(messageOf(parsed({host: {[key]: '010.0.0.11'}}))).toContain('read as 8.0.0.11: write 10.0.0.11');
    for (const good of ['10.0.0.11', 'fe80::1%eth0', 'vm-1.example.com', '127.1', 'ALL'])
      expect(messageOf(parsed({host: {[key]: good}}))).toBe('accepted');
  }
  expect(messageOf(parsed({host: {name: '1.2.3', address: '10.0.0.11'}}))).toBe('accepted');
  expect(['010.0.0.5:9532', '10.0.0.5:9532'].map(listen => parsed({top: {listen}}).ok)).toEqual([false, true]);
});

const byte = fc.oneof(fc.nat(12), fc.nat(255));

test('an accepted network of IPv4 is the one that a person means, and the one that the C library reads', async () => {
  const part = fc.tuple(byte, fc.constantFrom(1, 1, 1, 3)).map(([value, width]) => String(value).padStart(width, '0'));
  await fc.assert(
    fc.property(fc.array(part, {minLength: 1, maxLength: 4}), fc.nat(32), async (parts, length) => {
      const address = parseAddress(`${parts.join('.')}/${length}`);
      // With an 8 or a 9 in an octal number the text is no address, and the C library would ask DNS for it.
      if (parts.some(each => /^0\d*[89]/.test(each))) return address.kind === 'mistake';
      const meant = [...parts.map(Number), 0, 0, 0].slice(0, 4).join('.');
      const network = new BlockList();
      network.addSubnet(meant, length);
      const isAlike = network.check((await lookup(parts.join('.'), 4)).address);
      expect(address).toMatchObject(isAlike ? {network: `${meant}/${length}`} : {kind: 'mistake'});
      return true;
    }),
    {numRuns: 300},
  );
});

test('every usual address is one host, and no network holds an address of the other version', async () => {
  await fc.assert(
    fc.property(fc.ipV4(), fc.ipV6(), (four, six) => {
      fc.pre(isIP(six) === 6);
      expect([parseAddress(four), parseAddress(six)]).toMatchObject([{text: `${four}/32`}, {text: `${six}/128`}]);
      expect([isInNetwork('0.0.0.0/0', four), isInNetwork('::/0', six)]).toEqual([true, true]);
      expect([isInNetwork('::/0', four), isInNetwork('0.0.0.0/0', six)]).toEqual([false, false]);
    }),
  );
});

test('an accepted address is one plain word, and stays the same when it is parsed again', async () => {
  const pieces = fc.constantFrom(
    '10',
    '0',
    '010',
    '.',
    '.',
    ':',
    '::',
    '/',
    '24',
    '-',
    'f',
    'all',
    ' ',
    '\n',
    '%',
    '"',
  );
  await fc.assert(
    fc.property(fc.oneof(fc.string({unit: pieces}), fc.string({unit: 'binary'})), text => {
      const address = parseAddress(text);
      if (address.kind === 'mistake') return;
      expect(address.text).toMatch(/^[\w.:/%-]+$/);
      expect(parseAddress(address.text)).toMatchObject({kind: address.kind, text: address.text});
    }),
    {numRuns: 2000},
  );
});

test.each([
  ['https://s3.eu-central-1.amazonaws.com', undefined],
  ['10.0.0.9:8443/', undefined],
  ['https://s3.example.com:90000', 'expected a port between 1 and 65535'],
  ['s3.example.com:0', 'expected a port between 1 and 65535'],
  ['https://10.0.0.300', 'expected four numbers'],
  ['https://010.0.0.9', 'it would be read as 8.0.0.9'],
  ['https://s3.9', 'expected an https URL'],
  ['http://s3.example.com', 'expected an https URL'],
])('s3.endpoint %s: %s', (endpoint, mistake) => {
  const s3 = {endpoint, region: 'a', bucket: 'b', key: {environment: 'A'}, secret: {environment: 'B'}};
  expect(archiveSchema().safeParse({s3}).error?.issues[0]?.message).toEqual(
    mistake && expect.stringContaining(mistake),
  );
});
