import {expect} from 'vitest';
import {expectNoOutage, untilAlert} from './cast/accounts.ts';
import {chapter} from './cast/chapter.ts';
import {status, theConsole} from './cast/person.ts';
import {power, untilSettled} from './cast/servers.ts';

chapter(
  "the monitor's VM loses power: writes continue, and pgaf says that no failover can follow",
  async ({primary, besideMonitor}) => {
    const since = Date.now();
    await power('off', besideMonitor);
    await theConsole().waitFor(/^.* DEGRADED +can write/);
    await untilAlert(since, /monitor/);
    expect((await status()).verdict).toMatchObject({writable: true, primary: primary.name, toleratesFailures: 0});
    await power('on', besideMonitor);
    expect((await untilSettled()).primary).toEqual(primary);
    await expectNoOutage(since);
  },
);
