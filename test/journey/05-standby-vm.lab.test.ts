import {expectNoOutage, untilAlert} from './cast/accounts.ts';
import {chapter} from './cast/chapter.ts';
import {theConsole} from './cast/person.ts';
import {power, untilSettled} from './cast/servers.ts';

chapter("a standby's VM loses power, and commits use the other standby", async ({standby}) => {
  const since = Date.now();
  await power('off', standby);
  await theConsole().waitFor(new RegExp(`^.* DEGRADED +can write[\\s\\S]*${standby.name} +→ catchingup`));
  await untilAlert(since, new RegExp(`${standby.name}|${standby.host}`));
  await power('on', standby);
  await untilSettled();
  await expectNoOutage(since);
});
