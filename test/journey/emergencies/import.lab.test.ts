import {expect} from 'vitest';
import {median} from '../../bench/statistics.ts';
import {outrunStandbys} from '../../lab/faults/bulk-write.ts';
import {failoverSeconds} from '../cast/accounts.ts';
import {nextCommit} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {lab} from '../cast/person.ts';
import {power, untilSettled} from '../cast/servers.ts';

chapter("the primary's VM loses power during five imports, and no failover needs a person", async () => {
  const outages: number[] = [];
  while (outages.length < 5) {
    const {primary, besideMonitor} = await untilSettled();
    await outrunStandbys(lab, primary, {...lab.monitor, host: besideMonitor.host});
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
