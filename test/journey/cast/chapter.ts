import {expect, test} from 'vitest';
import {faultsInPlace} from '../../lab/faults/faults-in-place.ts';
import {twoPrimaries} from '../../soak/promises/of-history.ts';
import {commits, nextCommit, startApplication} from './application.ts';
import {bootstrapOnce, importOnce} from './first-cluster.ts';
import {backToTheTable, lab, minutes, phone, theConsole} from './person.ts';
import {missingRows, type Roles, untilOneWatcherLeads, untilSettled} from './servers.ts';

/** Rejects once a chapter has left the cluster broken, so that the later ones fail at once. */
let whole: Promise<Roles> | undefined;

/** A test on the cluster in use, which it creates if it runs alone. Afterwards the VMs return, and the cluster must become whole without help. */
export function chapter(
  title: string,
  play: (roles: Roles) => Promise<void>,
  {testAlerts = 0, timeout = 30 * minutes} = {},
): void {
  test(title, {timeout}, async () => {
    whole ??= bootstrapOnce().then(importOnce).then(startApplication).then(expectWhole);
    const roles = await whole;
    const alertsBefore = phone.got.length;
    try {
      await play(roles);
    } catch (error) {
      // The wait for the cluster can take minutes.
      console.log(`  ${error}`);
      throw error;
    } finally {
      whole = endFaults().then(expectWhole);
      await expect.soft(whole).resolves.toBeDefined();
      for (const {arrivedAt, kind, urgency, title: said} of phone.got.slice(alertsBefore))
        console.log(`  alert at ${new Date(arrivedAt).toISOString().slice(11, 19)}, ${kind}, ${urgency}: ${said}`);
    }
    const alerts = phone.got.slice(alertsBefore);
    expect(alerts.filter(({kind}) => kind === 'test')).toHaveLength(testAlerts);
    expect(alerts.filter(each => /routine|nothing to do/.test(each.title))).toEqual([]);
  });
}

async function endFaults(): Promise<void> {
  await lab.fault('heal');
  await Promise.all(faultsInPlace(lab.name).off.map(host => lab.fault('poweron', host)));
}

/** Every node has every acknowledged row, there were never two primaries, and the console and the phone know that all is well. */
async function expectWhole(): Promise<Roles> {
  const roles = await untilSettled();
  await nextCommit();
  const acknowledged = [...commits];
  await expect
    .poll(() => Promise.all(lab.nodes.map(node => missingRows(node, acknowledged))), {interval: 1000})
    .toEqual(['0', '0', '0']);
  expect(twoPrimaries(acknowledged)).toEqual([]);
  await theConsole().waitFor(new RegExp(`^.* can write +primary ${roles.primary.name} `));
  await backToTheTable();
  await untilOneWatcherLeads();
  await expect.poll(() => phone.open().filter(({urgency}) => urgency === 'urgent')).toEqual([]);
  return roles;
}
