import {randomBytes} from 'node:crypto';
import {expect, test} from 'vitest';
import {imageUpdate} from '../../../source/bootstrap/changes/image-update.ts';
import {noChoices} from '../../../source/bootstrap/files/choices.ts';
import {makeSecrets} from '../../../source/bootstrap/files/secrets.ts';
import {checksAndPlan} from '../../../source/bootstrap/plan/checks-and-plan.ts';
import {dockerByHost} from '../../../source/config/configuration.ts';
import {parseImageIdentity} from '../../../source/docker/image-identity.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {hostsWithImage} from '../../../source/upgrade/rehearsal/new-image.ts';
import {cluster, situationOf} from '../../actions/situation.ts';
import {openLocalHost} from '../../docker/local-host.ts';
import {snapshot} from '../../snapshots/snapshot.ts';
import {clusterOf, hosts, madeHost, orders} from '../fixtures.ts';
import {adaptersWithout} from '../work-adapters.ts';

/** The output of `docker image inspect`. The same layers have another ID in each store. */
const inspected = (store: string, layers: string) =>
  `sha256:${store}-${layers} amd64 "2026-01-01T00:00:00.123Z"["sha256:base","sha256:${layers}"]\n`;

/** The titles of the steps that follow the comparison. vm3 pulls the image, and the other hosts have the given ones. */
async function stepsAfterPull(pulled: string, images: readonly string[]): Promise<readonly string[]> {
  const configuration = clusterOf({});
  const run = async (argv: readonly string[]) =>
    good({exitCode: 0, signal: null, stderr: '', stdout: argv.includes('inspect') ? pulled : 'PostgreSQL 15.1\n'});
  const host = (name: string) => ({...openLocalHost(name), run});
  const adapters = adaptersWithout(configuration, {host, snapshot, subscribe: () => () => {}, refresh() {}});
  const surveys = hosts.map((name, index) => ({...madeHost(name), image: parseImageIdentity(images[index] ?? '')}));
  const fresh = makeSecrets(randomBytes);
  const planned = checksAndPlan(
    orders,
    {surveys, monitor: undefined, hosts: []},
    noChoices,
    dockerByHost(configuration),
    fresh,
  );
  const update = imageUpdate(
    {cluster: orders, configuration, fresh, choices: noChoices, adapters},
    {...planned, surveys},
  );
  const comparison = update.plan(situationOf(cluster())).steps.at(-1);
  if (comparison?.kind !== 'function') return expect.fail('the last step compares nothing');
  const outcome = await comparison.work({note() {}, transferred() {}, signal: new AbortController().signal}, []);
  return outcome.ok ? (outcome.value ?? []).map(({title = ''}) => title) : expect.fail(outcome.problem.message);
}

test('`update` copies nothing if the hosts have the same image under the IDs of different stores', async () => {
  const images = [inspected('loaded', 'a'), inspected('overlay2', 'a'), inspected('containerd', 'a')];
  expect(await stepsAfterPull(inspected('pulled', 'a'), images)).toEqual([expect.stringContaining('remove the name')]);
});

test('`update` gives the image of a host that is behind another name before it loads the present one', async () => {
  const images = [inspected('overlay2', 'b'), inspected('containerd', 'a'), inspected('containerd', 'b')];
  expect(await stepsAfterPull(inspected('overlay2', 'b'), images)).toEqual([
    expect.stringMatching(/vm1.*keep the old image/),
    expect.stringMatching(/vm1/),
    expect.stringContaining('remove the name'),
  ]);
});

test('`update` brings an image with other layers to every host', async () => {
  const images = hosts.map(() => inspected('containerd', 'a'));
  const titles = await stepsAfterPull(inspected('containerd', 'b'), images);
  expect(titles.filter(title => title.includes('give it the name'))).toHaveLength(3);
});

test('`upgrade` finds the rehearsed image on a host with another store', () => {
  const outputs = {vm1: inspected('overlay2', 'a'), vm2: inspected('containerd', 'a'), vm3: inspected('overlay2', 'b')};
  const images = new Map(Object.entries(outputs).map(([host, output]) => [host, parseImageIdentity(output)]));
  expect(hostsWithImage(images, 'sha256:containerd-a')).toEqual(['vm1', 'vm2']);
  expect(hostsWithImage(images, 'sha256:containerd-c')).toEqual([]);
});
