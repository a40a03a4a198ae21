import {expect} from 'vitest';
import {nextCommit} from '../cast/application.ts';
import {electionChapter, rejectHealthChecks, setParameter, untilLogged, untilRow} from '../cast/election-faults.ts';
import {lab} from '../cast/person.ts';
import {ask} from '../cast/servers.ts';

electionChapter(
  'an isolated monitor does not promote the standby on its VM, which fails its health checks',
  async roles => {
    const {primary, standby, besideMonitor} = roles;
    const nodes = [primary, standby, besideMonitor];
    const admissions = await Promise.all(nodes.map(rejectHealthChecks));
    for (const node of nodes) await untilRow(node, 'health = 0');
    // The monitor takes the reporting node for healthy if its previous report is newer than its failed check.
    const checkAgain = await setParameter(lab.monitor, 'pgautofailover.enable_health_checks', 'off');
    await untilRow(besideMonitor, "reporttime > healthchecktime + interval '5 s'");
    // The checks of the other standby go on failing.
    await ask(
      lab.monitor,
      `update pgautofailover.node set healthchecktime = now() + interval '1 h' where nodename = '${standby.name}'`,
    );
    const since = Date.now();
    for (const {host} of [standby, primary]) await lab.fault('partition', besideMonitor.host, host);
    await untilLogged(
      besideMonitor,
      `pgaf guard refuses: no promotion of ${besideMonitor.name} without an election`,
      since,
    );
    await checkAgain();
    for (const admit of admissions) await admit();
    expect(await ask(besideMonitor, 'select pg_is_in_recovery()')).toBe('t');
    expect((await nextCommit()).node).toBe(primary.name);
  },
);
