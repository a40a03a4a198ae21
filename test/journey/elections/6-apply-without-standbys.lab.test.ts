import {expect} from 'vitest';
import {nextCommit} from '../cast/application.ts';
import {electionChapter, rejectReplication, untilRow} from '../cast/election-faults.ts';
import {attempt, lab, pgaf} from '../cast/person.ts';
import {durability, repairOnce, repairUntilHealthy} from '../cast/repairs.ts';
import {ask} from '../cast/servers.ts';
import {fillWal, loseBothSlots} from '../cast/wal-limits.ts';

electionChapter(
  'apply does not make commits wait for standbys in maintenance, and repair ends such a wait',
  async ({primary}) => {
    const configured = await durability();
    const admit = await rejectReplication(primary);
    await ask(primary, `select pg_terminate_backend(pid) from pg_stat_replication; ${fillWal}`);
    await loseBothSlots(primary);
    await admit();
    await repairOnce();
    await nextCommit();
    const lowered = await durability();
    expect(lowered).toMatch(/^0\|/);

    const {stdout, stderr} = await attempt('apply --rolling --yes');
    expect(await durability(), `${stdout}${stderr}`).toBe(lowered);
    await nextCommit();

    // An older pgaf, or pg_autoctl itself, can still do that.
    expect(await ask(lab.monitor, "select pgautofailover.set_formation_number_sync_standbys('default', 1)")).toBe('t');
    await untilRow(primary, "reportedstate = 'apply_settings'");
    await repairOnce();
    await nextCommit();

    await repairUntilHealthy(5);
    await pgaf('apply --yes');
    expect(await durability()).toMatch(new RegExp(`^${configured[0]}\\|`));
  },
);
