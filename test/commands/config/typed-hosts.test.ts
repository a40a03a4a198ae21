import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {parseTypedHosts} from '../../../source/init/typed-hosts.ts';
import {initPlace} from './init-place.ts';

const {init, written} = initPlace();

function parsed(line: string) {
  const hosts = parseTypedHosts(line, '/here');
  return hosts.ok ? hosts.value.map(({name, given}) => ({name, ...given})) : hosts.problem.message;
}

test('`config init` accepts every spelling of a list of hosts', async () => {
  const host = fc.record({
    name: fc.oneof(
      fc.domain().map(name => `db${name}`),
      fc.constantFrom('10.0.0.11', 'fd00::11', 'ubuntu24.04-1'),
    ),
    user: fc.constantFrom('ubuntu', 'ann.lee', 'ann@corp.example'),
    port: fc.integer({min: 1, max: 65_535}),
  });
  const list = fc.array(fc.tuple(host, fc.nat(5)), {minLength: 1, maxLength: 4});
  await fc.assert(
    fc.property(list, fc.constantFrom(', ', ' , ', '; '), (hosts, separator) => {
      const texts = hosts.map(([{name, user, port}, form]) => {
        const whole = `${user}@${name.includes(':') ? `[${name}]` : name}:${port}`;
        return [
          whole,
          `ssh://${whole}`,
          `ssh ${user}@${name} -p ${port}`,
          `ssh -Ap${port} -l '${user}' ${name}`,
          `ssh -o "Port ${port}" -oUser=${user} -t ${name}`,
          `${name} -l${user} -p ${port}`,
        ][form];
      });
      expect(parsed(texts.join(separator))).toEqual(hosts.map(([each]) => each));
    }),
  );
});

test.each([
  ['a,b c', [{name: 'a'}, {name: 'b'}, {name: 'c'}]],
  [
    '-l ann a b',
    [
      {name: 'a', user: 'ann'},
      {name: 'b', user: 'ann'},
    ],
  ],
  ['ssh -i "my key.pem" -J x,ann@y:2 a', [{name: 'a', identityFile: '/here/my key.pem', jump: 'x,ann@y:2'}]],
  ['ssh -l ann -i ~/key bob@a', [{name: 'a', user: 'ann', identityFile: '~/key'}]],
])('`config init` reads the host %s', (line, hosts) => {
  expect(parsed(line)).toEqual(hosts);
});

test.each([
  ['ssh', 'expected a host'],
  ['a:70000', 'expected a host'],
  ['ann@', 'expected a host'],
  ['10.0.0.256', '10.0.0.256: '],
  ['a -p', '-p needs a value'],
  ['a -p x', 'expected a port'],
  ['a -l -v', 'expected the name of a user'],
  ['a -p 1 b -p 2', 'put a comma'],
  ['ssh a docker ps', 'ssh would run `docker`'],
  ['ssh -o Ciphers=x a', 'leave out -o Ciphers'],
  ['vagrant ssh db1', 'vagrant ssh-config'],
  ['gcloud compute ssh db1 --zone a', 'cannot run `gcloud compute ssh`'],
  ['multipass shell db1', 'cannot run `multipass shell`'],
  ['ssh -F file a', 'leave out -F'],
  ['"a', 'is not closed'],
])('`config init` refuses the host %s', (line, message) => {
  expect(parsed(line)).toContain(message);
});

test('one answer gives three hosts to the file', async () => {
  await init({a: {}, b: {}, c: {}}, {'Host 1': 'ann@a, b:2222, ssh -i ~/key bob@c -p 23'});
  expect(written().cluster?.hosts).toMatchObject([
    {name: 'a', user: 'ann'},
    {name: 'b', port: 2222},
    {name: 'c', user: 'bob', port: 23, identityFile: '~/key'},
  ]);
});

test('forwarded ports of one address are different hosts, and the same port is not', async () => {
  const {said} = await init(
    {bastion: {}},
    {'Host 1': 'bastion:2201', 'Host 2': ['bob@bastion:2201', 'bastion:2202']},
    {users: {bastion: 'ann'}},
  );
  expect(said).toContain('bastion is already in the list');
  expect(written().cluster?.hosts).toMatchObject([
    {name: 'bastion', port: 2201},
    {name: 'host2', address: 'bastion', port: 2202, user: 'ann'},
  ]);
});

test('a Git service is never proposed, and no alias after a host that ssh_config does not have', async () => {
  const sshConfig = {
    aliases: ['github.com', 'work', 'forge', 'blog'],
    addresses: {work: 'ssh.github.com'},
    users: {forge: 'git'},
  };
  const {said, questions} = await init({a: {}}, {'Host 1': 'a'}, sshConfig);
  expect(said).toContain('~/.ssh/config knows blog.');
  expect(questions.slice(2, 4)).toEqual(['Host 1 [blog]:', 'Host 2 (- to finish) [-]:']);
});
