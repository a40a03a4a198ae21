import {describe, expect, test} from 'vitest';
import {hostChecks} from '../../../source/bootstrap/checks/preflight.ts';
import type {RegistryAnswer} from '../../../source/bootstrap/survey/image/registry-answer.ts';
import {bareHost, hosts, orders} from '../fixtures.ts';

describe('the preflight of a bootstrap', () => {
  const has = (...architectures: readonly string[]): RegistryAnswer => ({kind: 'has-it', architectures});
  const refused: RegistryAnswer = {kind: 'refused', reason: 'lookup registry: no such host', remedy: 'mend the name'};
  const unclear: RegistryAnswer = {kind: 'unclear', reason: 'docker 20.10.24 on that host cannot check every image'};
  const taken = 'it is copied from vm3, which pulls it';
  test.each<[string, readonly RegistryAnswer[], readonly (readonly [string, string])[], string?]>([
    ['each host can pull', [has('amd64'), has(), has('amd64', 'arm64')], hosts.map(() => ['pass', 'it can be pulled'])],
    [
      'one host can pull',
      [has('amd64'), refused, unclear],
      [
        ['pass', 'it can be pulled'],
        ['pass', taken],
        ['pass', taken],
      ],
    ],
    [
      'one host may be able to pull',
      [unclear, refused, refused],
      [
        ['warn', `it is not certain that the image can be pulled: ${unclear.reason}`],
        ['pass', taken],
        ['pass', taken],
      ],
    ],
    [
      'no host can pull',
      [refused, refused, refused],
      hosts.map(() => ['fail', `no host has the image ${orders.image}, and it cannot be pulled: ${refused.reason}`]),
    ],
    [
      'only this machine has it',
      [refused, unclear, refused],
      hosts.map(() => ['pass', 'it is copied from this machine']),
      'amd64',
    ],
    [
      'this machine has it for others',
      [refused, refused, refused],
      hosts.map(() => ['fail', `the image ${orders.image} on this machine is for arm64, but the host is x86_64`]),
      'arm64',
    ],
    [
      'the registry has for other machines',
      [has('arm64', 's390x'), refused, refused],
      hosts.map((_, index) => [
        'fail',
        `the image ${orders.image}${index === 0 ? '' : ' on vm3'} is for arm64, s390x, but the host is x86_64`,
      ]),
    ],
  ])('looks for an image that no host has: one that %s', (_, answers, expected, ownImage) => {
    const surveys = hosts.map((host, index) => {
      const registry = answers[index];
      return bareHost(host, {image: undefined, ...(registry && {registry}), ...(ownImage && {ownImage})});
    });
    const checks = hostChecks(orders, surveys, undefined).filter(({id}) => id === 'image');
    expect(checks.map(({result, evidence}) => [result, evidence])).toEqual(expected);
    for (const {result, remedy} of checks) expect(result === 'pass' || remedy !== undefined).toBe(true);
  });

  test('without the image on any host says how to get it; one host that has it is enough', () => {
    const without = hosts.map(host => bareHost(host, {image: undefined}));
    const failed = hostChecks(orders, without, undefined).filter(check => check.result === 'fail');
    expect(failed.map(check => `${check.host} ${check.id}`)).toEqual(hosts.map(host => `${host} image`));
    expect(failed[1]?.remedy).toMatch(/docker pull .*docker save .* && ssh vm1 docker load/);
    const [first, ...others] = without;
    if (first === undefined) throw new Error('there are hosts');
    expect(
      hostChecks(orders, [bareHost(first.host), ...others], undefined).filter(check => check.result === 'fail'),
    ).toEqual([]);
  });

  test('refuses to copy an image of the wrong architecture', () => {
    const [first, ...others] = hosts.map(host => bareHost(host, {image: undefined}));
    if (first === undefined) throw new Error('there are hosts');
    const surveys = [{...first, image: {id: 'sha256:2', content: 'layers', architecture: 'arm64'}}, ...others];
    const failed = hostChecks(orders, surveys, undefined).filter(check => check.result === 'fail');
    expect(failed.map(check => check.id)).toEqual(['image', 'image', 'image']);
    expect(failed[1]?.remedy).toContain(`on ${first.host}: docker image rm`);
  });
});
