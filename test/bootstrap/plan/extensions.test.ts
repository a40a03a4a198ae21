import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {unansweredProblem} from '../../../source/bootstrap/apply/restore-backup.ts';
import {builtImageNamed, dockerfile, dockerfileOf, withPackages} from '../../../source/bootstrap/files/built-image.ts';
import {noChoices} from '../../../source/bootstrap/files/choices.ts';
import {type DesiredCluster, desiredCluster} from '../../../source/bootstrap/files/desired-cluster.ts';
import {checksAndPlan} from '../../../source/bootstrap/plan/checks-and-plan.ts';
import {laterSentences, planSentences} from '../../../source/bootstrap/plan/plan-sentences.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import type {ImageSoftware} from '../../../source/bootstrap/survey/image/software.ts';
import {readBack} from '../../../source/bootstrap/survey/read-back.ts';
import type {ServerSurvey} from '../../../source/bootstrap/survey/server.ts';
import {type ExtensionEntry, extensionsSchema} from '../../../source/config/schema/extensions-schema.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {bareHost, bareServer, clusterOf, hosts, madeHostOf} from '../fixtures.ts';

function listing(extensions: readonly ExtensionEntry[], image = 'pgaf-postgres:15'): DesiredCluster {
  const cluster = desiredCluster({...clusterOf({extensions}), image});
  if (!cluster.ok) throw new Error(cluster.problem.message);
  return cluster.value;
}

const softwareWith = (names: readonly string[]): ImageSoftware => ({
  ...{userId: 1000, user: 'docker', home: '/var/lib/postgres', closed: [], lacks: [], locales: []},
  ...{postgres: 15, extension: '2.0', libc: '2.36', extensions: names, libraries: names},
});

type State = {
  has?: string[];
  imageHas?: string[];
  installed?: string[];
  loaded?: string;
  server?: Partial<ServerSurvey>;
};

/** The hosts of a running cluster. `third` is what differs on the third node. */
function running(cluster: DesiredCluster, state: State, third: State = {}): readonly HostSurvey[] {
  return hosts.map(host => {
    const {has = [], imageHas, installed = [], loaded = '', server} = {...state, ...(host === 'vm3' && third)};
    const made = madeHostOf(cluster, host);
    const databases = new Map(['postgres', 'shop'].map(name => [name, {owner: name, isSuperuser: false}]));
    const extensions = {installed: new Map([['postgres', installed]]), loaded};
    const all = [...made.containers];
    return {
      ...made,
      image: imageHas && {
        id: 'sha256:1',
        content: 'layers',
        architecture: 'amd64',
        software: good(softwareWith(imageHas)),
      },
      containers: new Map(
        all.map(([name, each]) => [name, {...each, image: cluster.image, software: softwareWith(has)}]),
      ),
      servers: new Map(all.map(([name]) => [name, {...bareServer, databases, extensions, ...server}])),
    };
  });
}

function planned(cluster: DesiredCluster, surveys: readonly HostSurvey[]) {
  const fresh = {monitorPassword: 'm', replicationPassword: 'r', applicationPassword: 'a'};
  const {checks, plan} = checksAndPlan(cluster, {surveys, monitor: undefined, hosts: []}, noChoices, new Map(), fresh);
  const failed = checks.filter(({id, result}) => result === 'fail' && ['extensions', 'image-content'].includes(id));
  return {
    plan,
    inputs: plan.steps.flatMap(step => ('input' in step ? step.input : [])).join(''),
    refusal: failed.map(({fault, remedy}) => `${fault}: ${remedy}`).join('\n'),
  };
}

const bare = hosts.map(host => bareHost(host, {image: undefined}));
const [plain, cron, postgis] = [listing([]), listing(['pg_cron']), listing(['postgis'])];
const preloading = (list: string) => new Map([['shared_preload_libraries', list]]);

test('a new cluster gets the packages, then the library, then the extensions', () => {
  const {plan, inputs, refusal} = planned(listing(['pgvector', 'pg_cron'], 'pgaf-postgres:17'), bare);
  expect(refusal).toBe('');
  expect(inputs).toMatch(
    /postgresql-17-cron postgresql-17-pgvector .*'pg_stat_statements', 'pg_cron'.*exists "vector"/s,
  );
  expect(planSentences(plan)).toContain('On vm1: create the extensions vector, pg_cron in postgres.');
});

test('without packages, the image is the usual one', () => {
  expect(planned(listing(['pg_trgm']), bare).plan.steps[0]).toMatchObject({
    image: 'pgaf-postgres:15',
    input: dockerfile,
  });
});

test('nothing is preloaded or created while one node lacks the package', () => {
  const both = ['pg_cron', 'postgis'];
  const {inputs, plan} = planned(listing(both), running(plain, {has: both}, {has: []}));
  expect(inputs).not.toMatch(/preload|create extension/);
  expect(laterSentences(plan).join('\n')).toMatch(/pg_cron is added after two rounds.*`pgaf apply --rolling`/);
});

test('pg_cron is created only after every node has loaded it', () => {
  const state = {has: ['pg_cron'], loaded: 'pg_cron'};
  const early = planned(cron, running(cron, state, {loaded: ''})).inputs;
  expect([early.includes('preload'), early.includes('create extension')]).toEqual([true, false]);
  expect(planned(cron, running(cron, state)).inputs).toContain('create extension');
  expect(planned(cron, running(cron, {...state, installed: ['pg_cron']})).inputs).not.toContain('create extension');
});

test('the entry of a dropped extension can be removed, and its library is no longer preloaded', () => {
  const server = {parameters: preloading('pg_cron'), noted: preloading('pg_cron')};
  const {refusal, inputs} = planned(plain, running(cron, {has: ['pg_cron'], imageHas: [], server}));
  expect([refusal, inputs]).toEqual(['', expect.stringContaining('reset shared_preload_libraries')]);
});

const raster = ['postgis_raster'];
const own = listing(['postgis'], 'example/postgres:15');
test.for<[string, DesiredCluster, readonly HostSurvey[]]>([
  ['write `image: pgaf-postgres:17`', listing(['pgvector']), bare],
  ['add it again after the upgrade', listing(['vector']), running(plain, {})],
  ['the database postgres still has it', plain, running(postgis, {installed: ['postgis']})],
  ['no node can say whether it is in use', plain, hosts.map(host => madeHostOf(postgis, host))],
  [
    'postgis_raster, which the database postgres has',
    plain,
    running(postgis, {has: raster, installed: raster, imageHas: []}),
  ],
  [
    'PostgreSQL would not start',
    plain,
    running(cron, {has: ['pg_cron'], imageHas: [], server: {parameters: preloading('pg_cron')}}),
  ],
  ['would replace auto_explain', cron, running(plain, {server: {parameters: preloading('auto_explain')}})],
  ['add it to your image', own, running(own, {imageHas: []})],
  ['there is no database shpo', listing([{name: 'hstore', databases: ['shpo']}]), running(plain, {})],
  ['one database only', listing([{name: 'pg_cron', databases: ['shop']}]), running(cron, {installed: ['pg_cron']})],
])('`extensions` is refused: %s', ([words, cluster, surveys]) => {
  expect(planned(cluster, surveys).refusal).toContain(words);
});

test('the list is read back without the parameters that it implies', () => {
  const list = ['pg_cron', {name: 'wal2json', package: 'wal2json', databases: []}];
  const parameters = preloading('pg_stat_statements, pg_cron')
    .set('cron.database_name', 'postgres')
    .set('work_mem', '8MB');
  const read = readBack(clusterOf({}), running(listing(list), {server: {parameters, noted: parameters}}), undefined);
  expect([read?.bootstrap.extensions, read?.bootstrap.parameters]).toEqual([list, {work_mem: '8MB'}]);
});

test.for([
  'FATAL:  could not access file "pg_cron": No such file or directory',
  'the data is restored, but the image lacks its extension postgis',
])('a restore names the needed `extensions` after: %s', line => {
  expect(unansweredProblem(line)).toMatchObject({problem: {remedy: expect.stringContaining('bootstrap.extensions')}});
});

test.for(['a"b', 'a b', 'a;b', '$a', '-a', 'a\n', ''])('%j is refused as the name of an extension', text => {
  for (const entry of [text, {name: 'a', package: text}, {name: 'a', preload: text}, {name: 'a', databases: [text]}])
    expect(extensionsSchema().safeParse([entry]).success).toBe(false);
});

test('the name of an image leads back to exactly its packages', async () => {
  const name = fc.stringMatching(/^[a-c3](-with-|[a-c3-]){0,3}[a-c3]$/);
  await fc.assert(
    fc.property(fc.array(name), fc.array(name), (former, packages) => {
      const image = builtImageNamed(withPackages(withPackages('pgaf-postgres:17', former), packages));
      const installed = image && dockerfileOf(image).match(/(?<= postgresql-17-)\S+/g);
      expect(new Set(installed)).toEqual(new Set(packages));
    }),
  );
});
