import {expect} from 'vitest';
import {median} from '../../bench/statistics.ts';
import {startBulkWrite} from '../../lab/faults/bulk-write.ts';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {failoverSeconds} from '../cast/accounts.ts';
import {nextCommit} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {lab, minutes} from '../cast/person.ts';
import {ask, power, untilSettled} from '../cast/servers.ts';

/** Starts an import that outruns the primary's link, and waits until the monitor knows that both standbys are 100 MB behind. */
async function fallBehind(primary: LabServer, monitor: LabServer): Promise<void> {
  await startBulkWrite(lab, primary, 140);
  const lag = `select max(reportedlsn) filter (where goalstate = 'primary') - max(reportedlsn) filter (where goalstate <> 'primary')
    from pgautofailover.node`;
  await waitUntil('the standbys are 100 MB behind', minutes, async () => Number(await ask(monitor, lag)) > 100e6, 500);
}

chapter("the primary's VM loses power during five imports, and no failover needs a person", async () => {
  const outages: number[] = [];
  while (outages.length < 5) {
    const {primary, besideMonitor} = await untilSettled();
    await fallBehind(primary, {...lab.monitor, host: besideMonitor.host});
    const offAt = Date.now();
    await power('off', primary);
    const {at, node} = await nextCommit();
    outages.push((at - offAt) / 1000);
    console.log(`  writes again ${outages.at(-1)} s after the power cut, on ${node}; median ${median(outages)} s`);
    expect(node).not.toBe(primary.name);
    expect(outages.at(-1)).toBeLessThan(failoverSeconds + 5);
    await lab.fault('heal');
    await power('on', primary);
  }
});
