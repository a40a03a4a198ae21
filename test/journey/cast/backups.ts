import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {lab, minutes, output, pgaf} from './person.ts';
import {inWatcher} from './servers.ts';

/** The names of the complete backups on a VM, the oldest first. */
export async function backupsOn(node: LabServer): Promise<string[]> {
  return (await inWatcher(node, 'cd ~/backups && ls -d *Z')).split('\n').filter(Boolean);
}

/** A name that only later backups exceed. */
export const backupNameAt = (time: number): string => new Date(time).toISOString().replaceAll(/:|\.\d+/g, '');

export async function setSchedule(cron: string): Promise<void> {
  await output(`sed -i 's|schedule: [^,]*,|schedule: ${cron},|' pgaf.yaml`);
  await pgaf('apply --yes');
}

/** Moves the nightly backup to a time, by default the next minute. Returns a name that only later backups exceed. */
export async function scheduleBackup(time = new Date(Date.now() + minutes)): Promise<string> {
  const name = backupNameAt(Date.now());
  await setSchedule(`${time.getMinutes()} ${time.getHours()} * * *`);
  return name;
}

/** Waits until every VM has a backup after this name, and returns the description of the newest one. */
export async function untilBackedUp(after: string, patienceMs = 5 * minutes) {
  for (const node of lab.nodes) {
    const hasIt = async () => (await backupsOn(node)).some(name => name > after);
    await waitUntil(`${node.host} has the backup`, patienceMs, hasIt, 2000);
  }
  return JSON.parse(await inWatcher(lab.nodes[0] as LabServer, 'cat "$(ls -d ~/backups/*Z | tail -n 1)/backup.json"'));
}
