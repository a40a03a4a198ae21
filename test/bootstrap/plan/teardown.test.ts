import {describe, expect, test} from 'vitest';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {leftLines, type SurvivingCopies, teardown} from '../../../source/bootstrap/changes/teardown.ts';
import {composeFile} from '../../../source/bootstrap/files/compose-file.ts';
import {type ClusterRemains, remainsOn} from '../../../source/bootstrap/survey/host/remains.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import type {HostConnection} from '../../../source/ssh/host-connection.ts';
import {cluster, situationOf} from '../../actions/situation.ts';
import {at} from '../../snapshots/snapshot.ts';
import {orders} from '../fixtures.ts';

const nothing = {folder: '/opt/pgaf', containers: [], volumes: [], networks: [], files: [], strange: []};

function whole(host: string, containers: readonly string[]): ClusterRemains {
  const volumes = containers.map(container => `orders_${container}`);
  return {host, unreachable: undefined, ...nothing, containers, volumes, files: ['secrets.env', 'docker-compose.yml']};
}

const away: ClusterRemains = {host: 'vm2', unreachable: bad('timeout', 'no answer within 3 s').problem, ...nothing};

function commands(remains: readonly ClusterRemains[]): readonly string[] {
  const run = openAction(teardown(orders, remains), situationOf(cluster()));
  return run.plan.steps.map(
    step => `${step.host}: ${(step.argv ?? []).filter(word => !word.includes('\n')).join(' ')}`,
  );
}

describe('a teardown', () => {
  test('says that it removes the timer of the daily copy, and does that last', () => {
    const work = async () => good(undefined);
    const {meaning, steps} = teardown(orders, [whole('vm1', ['pg_node1'])], {}, work).plan(situationOf(cluster()));
    expect(meaning.at(-1)).toContain('removes the timer');
    expect(steps.at(-1)).toMatchObject({kind: 'function', work});
  });

  test('removes the containers, volumes and files of each host, the monitor’s host last', () => {
    const all = commands([whole('vm3', ['pg_monitor', 'pg_node3']), whole('vm1', ['pg_node1'])]);
    expect(all.map(line => line.replace(/sh -c .* remove/, 'remove'))).toEqual([
      'vm1: docker rm --force --volumes pg_node1',
      'vm1: docker volume rm orders_pg_node1',
      'vm1: remove /opt/pgaf /opt/pgaf/secrets.env /opt/pgaf/docker-compose.yml',
      'vm3: docker rm --force --volumes pg_monitor pg_node3',
      'vm3: docker volume rm orders_pg_monitor orders_pg_node3',
      'vm3: remove /opt/pgaf /opt/pgaf/secrets.env /opt/pgaf/docker-compose.yml',
    ]);
  });

  test('leaves out what is gone, and has nothing to do in the end', () => {
    expect(commands([{...whole('vm1', []), files: ['docker-compose.yml']}])).toHaveLength(1);
    expect(commands([{host: 'vm1', unreachable: undefined, ...nothing}])).toEqual([]);
  });

  test('continues without hosts that cannot be reached, and says what is left where', () => {
    const remains = [whole('vm1', ['pg_node1']), away, {...whole('vm3', []), strange: ['the volume orders_old']}];
    expect(commands(remains).some(line => line.startsWith('vm2'))).toBe(false);
    expect(leftLines(orders, remains)).toEqual([
      'nothing of orders was deleted on vm2: no answer within 3 s; run the same command again when it is back',
      'vm3 keeps the volume orders_old',
    ]);
  });

  test('warns if clients are still connected', () => {
    const {checks} = openAction(teardown(orders, [away]), situationOf(cluster()));
    expect(checks.filter(check => check.result === 'warn').map(check => check.id)).toEqual([
      'unused',
      'reachable',
      'backup',
    ]);
  });

  const hour = 3_600_000;
  const inArchive = (newestAt: number | null) =>
    good({tool: 'pgbackrest', stanza: 'orders', newestAt, status: 'no valid backups'} as const);
  test.each<[string, SurvivingCopies, string, string]>([
    ['no copy', {}, 'warn', 'this machine has no backup of it'],
    ['a backup', {backup: {at: at - 5 * hour, place: '/b/1'}}, 'pass', 'lacks the commits of the last 5 h: /b/1'],
    ['an archive', {archive: inArchive(at - 3 * hour)}, 'pass', 'orders of pgBackRest stays, with a backup of 3 h ago'],
    ['an empty archive', {archive: inArchive(null)}, 'warn', 'nothing can be restored from it'],
    ['an archive that cannot be read', {archive: bad('timeout', 'no answer')}, 'warn', 'could not read whether'],
    ['an archive of another program', {archive: good({tool: 'other'})}, 'warn', 'cannot tell whether it has a backup'],
  ])('says what is left with %s', (_, copies, result, words) => {
    const {checks, plan} = openAction(teardown(orders, [whole('vm1', ['pg_node1'])], copies), situationOf(cluster()));
    expect(checks.find(({id}) => id === 'backup')?.result).toBe(result);
    expect(plan.meaning.join('\n')).toContain(words);
  });
});

describe('the containers, volumes and files that a teardown finds on a host', () => {
  /** A host whose commands print what is given for the first words that match. */
  function hostThatSays(answers: Readonly<Record<string, string>>): Promise<ClusterRemains> {
    const connection: Pick<HostConnection, 'run' | 'link'> = {
      link: () => undefined,
      run(argv) {
        const [, stdout] = Object.entries(answers).find(([words]) => argv.join(' ').includes(words)) ?? [];
        return Promise.resolve(
          good({exitCode: stdout === undefined ? 1 : 0, signal: null, stdout: stdout ?? '', stderr: ''}),
        );
      },
    };
    const unused = () => Promise.reject(new Error('not used'));
    const rest = {subscribe: () => () => undefined, retryNow: () => undefined, stream: unused, session: unused};
    const host: HostConnection = {name: 'vm1', ...rest, forward: unused, close: () => Promise.resolve(), ...connection};
    return remainsOn(orders, {name: 'vm1', docker: ['docker']}, host);
  }

  const project = '--filter label=com.docker.compose.project=orders';
  const [all, own] = ['{{.Names}}|{{.Status}} ', '{{.Names}} '].map(format => `ps --all --format ${format}${project}`);
  const mounts = 'ps --all --no-trunc';
  const compose = 'docker-compose.yml';
  const made = {
    [`${own} --filter label=pgaf.made-of`]: 'pg_node1\n',
    [`${all}`]: 'pg_node1|Up 2 hours\n',
    [mounts]: 'pg_node1|orders_pg_node1\nother|others_data\n',
    [`volume ls --format {{.Name}} ${project}`]: 'orders_pg_node1\n',
    [`network ls --format {{.Name}} ${project}`]: 'orders_default\n',
    'folder orders': 'name docker-compose.yml\nname gate.sh\nname notes.txt\nname secrets.env\nfolder /opt/pgaf\n',
    [compose]: composeFile(orders, 'vm1'),
  };
  const [ownContainers = '', allContainers = '', , volumes = '', networks = ''] = Object.keys(made);
  const whatIsMade = {
    ...{
      host: 'vm1',
      folder: '/opt/pgaf',
      unreachable: undefined,
      containers: ['pg_node1'],
      volumes: ['orders_pg_node1'],
    },
    ...{networks: ['orders_default'], files: ['gate.sh', 'secrets.env', 'docker-compose.yml'], strange: []},
  };

  test('are only those that a bootstrap of this cluster has created', async () => {
    expect(await hostThatSays(made)).toEqual(whatIsMade);
  });

  test('are also found if the containers are gone', async () => {
    const gone = {...made, [ownContainers]: '', [allContainers]: '', [mounts]: 'other|others_data\n'};
    expect(await hostThatSays(gone)).toEqual({...whatIsMade, containers: []});
  });

  test('exclude a foreign Compose project with the same name, containers and volumes', async () => {
    const theirs = {...made, [ownContainers]: '', [compose]: 'services: {}\n'};
    expect(await hostThatSays(theirs)).toEqual({
      ...whatIsMade,
      ...{containers: [], volumes: [], networks: [], files: []},
      strange: [
        'the container pg_node1, which pgaf did not create',
        'the volume orders_pg_node1, which may belong to something else',
        '/opt/pgaf, whose docker-compose.yml is not of orders',
      ],
    });
    // Also beside the files of a bootstrap, and when their container is deleted for a moment.
    expect(await hostThatSays({...made, [ownContainers]: ''})).toMatchObject({
      containers: [],
      volumes: [],
      networks: [],
    });
    const deleted = {...theirs, [allContainers]: '', [mounts]: ''};
    expect(await hostThatSays(deleted)).toMatchObject({containers: [], volumes: [], networks: []});
  });

  test.each<[string, Readonly<Record<string, string>>, Partial<ClusterRemains>, RegExp]>([
    [
      'a node that was dropped',
      {[allContainers]: 'pg_node1|Up\npg_old|Exited\n', [ownContainers]: 'pg_node1\npg_old\n'},
      {containers: ['pg_node1']},
      /pg_old, which is not in the configuration/,
    ],
    ['a volume of a former node', {[volumes]: 'orders_pg_old\n'}, {volumes: []}, /orders_pg_old, which may/],
    [
      'a volume that another container uses too',
      {[mounts]: 'pg_node1|orders_pg_node1\nbackup|orders_pg_node1\n'},
      {volumes: []},
      /orders_pg_node1, which may/,
    ],
    [
      'files of another cluster',
      {[compose]: composeFile({...orders, name: 'shop'}, 'vm1')},
      {files: []},
      /not of orders/,
    ],
  ])('exclude %s', async (_, answers, expected, strange) => {
    const remains = await hostThatSays({...made, ...answers});
    expect(remains).toMatchObject(expected);
    expect(remains.strange).toEqual([expect.stringMatching(strange)]);
  });

  test('are unknown if a listing of Docker fails', async () => {
    const {[networks]: _, ...answers} = made;
    expect((await hostThatSays(answers)).unreachable?.message).toBe('Docker on vm1 does not answer');
  });
});
