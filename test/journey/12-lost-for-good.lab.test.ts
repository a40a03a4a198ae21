import {expect} from 'vitest';
import {mountSharedFolder} from '../backup/shared-folder.ts';
import {commits, nextCommit} from './cast/application.ts';
import {chapter} from './cast/chapter.ts';
import {replaceAllVms} from './cast/empty-vms.ts';
import {lab, minutes, output, pgaf} from './cast/person.ts';
import {ask, missingRows, untilSettled} from './cast/servers.ts';

chapter(
  'all VMs are lost for good, and the WAL archive restores all but the last minute',
  async () => {
    await mountSharedFolder(lab);
    await output("sed -i 's|backup: { *|&archive: {folder: /mnt/archive}, |' pgaf.yaml");
    await pgaf('apply --rolling --yes');
    // The first backup has switched the WAL segment. Nothing but archive_timeout brings the later rows into the archive.
    const {at: afterBackup} = await nextCommit();
    await nextCommit('router', afterBackup + minutes + 5000);
    const lostAt = Date.now();
    await replaceAllVms();
    await mountSharedFolder(lab);
    // The restored cluster has timelines of its own, so the application's log begins again.
    const promised = commits.splice(0).filter(({at}) => at < lostAt - minutes);

    await pgaf('restore latest --keep-password --yes');
    const {primary} = await untilSettled();
    expect(await missingRows(primary, promised)).toBe('0');
    expect(await ask(primary, 'select count(*) from invoice')).toBe('250000');
  },
  // The new VMs have to show that they reach the phone.
  {testAlerts: 1},
);
