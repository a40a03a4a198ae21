import {readFileSync} from 'node:fs';
import {describe, expect, test} from 'vitest';
import {buildFault} from '../../../source/bootstrap/apply/build-image.ts';
import {softwareChecks} from '../../../source/bootstrap/checks/software-check.ts';
import {buildWords, builtImageFor, builtImages, dockerfile} from '../../../source/bootstrap/files/built-image.ts';
import {composeFile} from '../../../source/bootstrap/files/compose-file.ts';
import {titleOf} from '../../../source/bootstrap/plan/step.ts';
import {imageSteps} from '../../../source/bootstrap/plan/steps/image-steps.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {withKeptImage, withOwnImage} from '../../../source/bootstrap/survey/image/chosen-image.ts';
import {type ImageSoftware, parseSoftware} from '../../../source/bootstrap/survey/image/software.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {bareHost, hosts, madeHost, orders} from '../fixtures.ts';

const own = {...orders, image: 'pgaf-postgres:15'};
const fit: ImageSoftware = {
  ...{userId: 1000, user: 'docker', home: '/var/lib/postgres', closed: [], lacks: []},
  ...{postgres: 15, extension: '2.0', libc: '2.36', locales: ['C.utf8', 'en_US.utf8']},
};
const withImage = (survey: HostSurvey, more: Partial<ImageSoftware>): HostSurvey => ({
  ...survey,
  image: {id: 'sha256:2', content: 'layers', architecture: 'amd64', software: good({...fit, ...more})},
});
const running = (host: string): HostSurvey => {
  const made = madeHost(host);
  return {...made, containers: new Map([...made.containers].map(([name, each]) => [name, {...each, software: fit}]))};
};

describe('pgaf’s own image', () => {
  test('is built from what config/Dockerfile says', () => {
    expect(readFileSync(new URL('../../../config/Dockerfile', import.meta.url), 'utf8')).toBe(dockerfile);
  });

  test('is built on one host, checked, and copied to the others', () => {
    const steps = imageSteps(
      own,
      hosts.map(host => bareHost(host, {image: undefined})),
      () => ['docker'],
    );
    expect(steps.map(titleOf)).toEqual([
      'vm3: build pgaf-postgres:15 from the packages of Debian',
      'vm3: check what pgaf-postgres:15 has',
      'vm1: copy pgaf-postgres:15 from vm3',
      'vm2: copy pgaf-postgres:15 from vm3',
    ]);
  });

  test('is copied to a new host, and not built again', () => {
    const surveys = [bareHost('vm3', {image: undefined}), madeHost('vm1'), madeHost('vm2')];
    expect(imageSteps(own, surveys, () => ['docker']).map(titleOf)).toEqual(['vm3: copy pgaf-postgres:15 from vm1']);
  });

  test.each([
    ['citusdata/pg_auto_failover:15', 15],
    ['citusdata/pg_auto_failover', 15],
    ['registry:5000/db:v2.2-pg17', 17],
    ['postgres:17.2', 17],
    ['citusdata/pg_auto_failover:16', undefined],
  ])('replaces the unavailable image %s with version %s', (image, version) => {
    expect(builtImageFor(image)?.postgres).toBe(version);
  });

  test('stays in place of the configured one, until the configuration names another', () => {
    const replaced = withOwnImage(orders) ?? orders;
    const surveys = [bareHost('vm1', {files: new Map([['docker-compose.yml', composeFile(replaced, 'vm1')]])})];
    expect(withKeptImage(orders, {}, surveys)).toMatchObject({image: own.image, inPlaceOf: orders.image});
    expect(withKeptImage({...orders, image: 'mine:1'}, {}, surveys).image).toBe('mine:1');
  });

  test('a file without `image` means the one that the containers run', () => {
    expect(withKeptImage({...orders, image: 'default:1'}, {omits: ['image']}, [madeHost('vm1')]).image).toBe(
      orders.image,
    );
  });

  test('a failed build is explained by the first complaint of apt', () => {
    const lines = [
      'Step 5/8',
      "W: Failed to fetch: Temporary failure resolving 'mirror'",
      'E: Unable to locate package',
      'The command returned a non-zero code: 100',
    ];
    expect(buildFault(lines)).toBe(lines[1]);
  });
});

describe('the check of an image', () => {
  const checkOf = (survey: HostSurvey, all = [survey], cluster = orders) => softwareChecks(cluster, survey, all)[0];

  test('reads what the script prints', () => {
    const output =
      'user 0 root\nhome /root\nclosed /var/lib/postgres\nlacks pg_autoctl\npostgres (PostgreSQL) 16.4 (Debian)\nglibc 2.36\nlocales C C.utf8\n';
    expect(parseSoftware(output)).toEqual({
      ...{userId: 0, user: 'root', home: '/root', closed: ['/var/lib/postgres'], lacks: ['pg_autoctl']},
      ...{postgres: 16, extension: undefined, libc: '2.36', locales: ['C', 'C.utf8']},
    });
    expect(parseSoftware('user 0 root\n')).toBeUndefined();
  });

  test.each<[Partial<ImageSoftware>, string]>([
    [{userId: 0}, 'starts as root'],
    [{home: '/var/lib/postgresql'}, 'has the home directory /var/lib/postgresql'],
    [{closed: ['/var/run/postgresql']}, 'does not let its user write /var/run/postgresql'],
    [{lacks: ['pg_rewind', 'openssl']}, 'lacks pg_rewind, openssl'],
    [{postgres: 10}, 'has PostgreSQL 10, and pgaf needs 13'],
    [{extension: '1.6'}, 'has pg_auto_failover 1.6, and pgaf needs 2.0'],
  ])('refuses %o, and names an image that works', (more, words) => {
    expect(checkOf(withImage(bareHost('vm1'), more))).toMatchObject({
      ...{result: 'fail', fault: expect.stringContaining(words)},
      remedy: expect.stringContaining('image: pgaf-postgres:15'),
    });
  });

  test('refuses an image without a shell, and one without the locale', () => {
    const software = bad('command-failed', 'exec: "sh": not found');
    expect(
      checkOf(bareHost('vm1', {image: {id: '1', content: 'layers', architecture: 'amd64', software}}))?.result,
    ).toBe('fail');
    const inLocale = (locale: string) =>
      checkOf(withImage(bareHost('vm1'), {}), undefined, {...orders, settings: {...orders.settings, locale}});
    expect([inLocale('en_US.UTF-8')?.result, inLocale('de_DE.UTF-8')?.result]).toEqual(['pass', 'fail']);
  });

  test.each<[Partial<ImageSoftware>, string]>([
    [{postgres: 17}, 'fail'],
    [{extension: '2.1'}, 'fail'],
    [{userId: 999}, 'fail'],
    [{libc: '2.41'}, 'warn'],
    [{}, 'pass'],
  ])('for a cluster that runs, %o is a %s', (more, result) => {
    expect(checkOf(withImage(running('vm1'), more))?.result).toBe(result);
  });

  test('refuses another version of pgaf’s image before it is built', () => {
    const check = checkOf({...running('vm1'), image: undefined}, undefined, {...orders, image: 'pgaf-postgres:17'});
    expect(check).toMatchObject({result: 'fail', fault: expect.stringContaining('PostgreSQL 17, and pg_node1 has 15')});
  });

  test('refuses hosts that have different versions under one name', () => {
    const [one, other] = [withImage(bareHost('vm1'), {}), withImage(bareHost('vm2'), {postgres: 14})];
    expect(checkOf(other, [one, other])?.fault).toContain('the image on vm1 has 15');
  });
});

test.each(builtImages)('$name is built from the newest base image, and from no cached layer', image => {
  expect(buildWords(image)).toEqual(expect.arrayContaining(['--pull', '--no-cache']));
});
