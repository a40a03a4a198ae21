import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, assert, expect, test} from 'vitest';
import {inspectHosts} from '../../../source/bootstrap/apply/inspect-hosts.ts';
import {proposeBootstrap, wholeBootstrap} from '../../../source/bootstrap/changes/whole-bootstrap.ts';
import {noChoices} from '../../../source/bootstrap/files/choices.ts';
import {hostFactsScript} from '../../../source/bootstrap/survey/host/facts.ts';
import {watcherSurveyScript} from '../../../source/bootstrap/watchers/survey-watchers.ts';
import {bootstrapContextFor} from '../../../source/commands/bootstrap/bootstrap-context.ts';
import {loadConfiguration, locationsOfProcess} from '../../../source/config/load-configuration.ts';
import {storedText} from '../../../source/config/shared/stored-configuration.ts';
import {localDocker} from '../../../source/docker/local-docker.ts';
import type {HostConnection} from '../../../source/ssh/host-connection.ts';
import {situationOf} from '../../actions/situation.ts';
import {mockHost} from '../../backup/mock-host.ts';
import {snapshot} from '../../snapshots/snapshot.ts';

const folder = mkdtempSync(join(tmpdir(), 'pgaf-stale-'));
afterAll(() => rmSync(folder, {recursive: true}));

/** A VM that tells only which configuration it has stored. */
function hostWith(name: string, stored: string): HostConnection {
  return mockHost(name, command => {
    if (command.includes(watcherSurveyScript)) return {stdout: 'host-key ssh-ed25519 AAAA\nvolume orders_watcher'};
    if (command.includes(' stored orders_watcher ')) return {stdout: stored};
    return {stdout: '', exitCode: command.includes(hostFactsScript) ? 0 : 1};
  }).connection;
}

/** What `pgaf apply` proposes for a file. */
async function apply(serial: number | false, workMem: string, stored = '') {
  const file = join(folder, 'pgaf.yaml');
  const hosts = [1, 2].map(id => ({
    name: `vm${id}`,
    address: `10.0.0.${id}`,
    node: {container: `pg_node${id}`},
    ...(id === 2 && {monitor: {container: 'pg_monitor', port: 6000}}),
  }));
  const bootstrap = {watch: true, parameters: {work_mem: workMem}};
  writeFileSync(
    file,
    JSON.stringify({clusters: [{name: 'orders', image: 'pgaf-postgres:15', serial, bootstrap, hosts}]}),
  );
  const loaded = await loadConfiguration({...locationsOfProcess(file), sshConfigFile: '/dev/null'});
  const configuration = loaded.ok ? loaded.value.clusters[0] : undefined;
  assert(configuration !== undefined);
  const context = await bootstrapContextFor(configuration, noChoices, assert.fail);
  assert(context.ok);
  const work = {
    ...context.value,
    adapters: {
      host: (name: string) => hostWith(name, stored),
      snapshot: () => ({monitor: undefined, hosts: []}),
      ...{refresh: () => undefined, ownDocker: localDocker({PATH: ''}), now: () => 0, random: Buffer.alloc},
    },
  };
  const [found, situation] = [await inspectHosts(work), situationOf(snapshot())];
  const proposed = proposeBootstrap(work, found, situation);
  const start = {forced: true, wasRead: true, warn: assert.fail};
  return {
    checks: wholeBootstrap(proposed, start).preflight(situation),
    changes: proposed.changes.map(({kind}) => kind.id),
    stores: found.storing?.kind === 'store' ? storedText(found.storing.stored) : undefined,
  };
}

const {stores: second} = await apply(1, '64MB');

test('apply refuses a stale file, also when it is forced, and neither stores it nor renews the watchers', async () => {
  expect(await apply(1, '8MB', second)).toMatchObject({
    checks: [{id: 'serial', result: 'fail', absolute: true, fault: expect.stringContaining('stale (serial 1, not 2)')}],
    changes: [],
    stores: undefined,
  });
});

test.each([2, false] as const)('apply stores a changed file with the serial %s', async serial => {
  const {checks, changes} = await apply(serial, '8MB', second);
  expect(checks.filter(({id, result}) => id === 'serial' && result === 'fail')).toEqual([]);
  expect(changes).toContain('bootstrap-configuration');
});
