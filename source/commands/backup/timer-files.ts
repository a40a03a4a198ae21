import {unitWord, withoutSpecifiers} from '../../serve/systemd-unit.ts';

/** A command that the system's scheduler runs every hour. Its variables have no secrets, because every user can read these files. */
export type ScheduledJob = {name: string; argv: readonly string[]; variables: Readonly<Record<string, string>>};

const mark = 'Written by `pgaf backup fetch`, which replaces this file.';

/** systemd.service(5). A copy that hangs must not keep the later ones from starting. */
export function serviceText({argv, variables}: ScheduledJob): string {
  return [
    `# ${mark}`,
    '[Unit]',
    'Description=pgaf: fetches the newest verified backup of a cluster',
    '',
    '[Service]',
    'Type=oneshot',
    ...Object.entries(variables).map(
      ([name, value]) => `Environment=${JSON.stringify(withoutSpecifiers(`${name}=${value}`))}`,
    ),
    `ExecStart=${argv.map(unitWord).join(' ')}`,
    'TimeoutStartSec=20h',
    'Nice=10',
    'UMask=0077',
    '',
  ].join('\n');
}

/** systemd.timer(5). A time that has passed during sleep runs at the resume, and `Persistent` does the same for a boot. The delay lets the network come up. */
export function timerText(): string {
  return [
    `# ${mark}`,
    '[Timer]',
    'OnCalendar=hourly',
    'Persistent=true',
    'RandomizedDelaySec=5min',
    '',
    '[Install]',
    'WantedBy=timers.target',
    '',
  ].join('\n');
}

/** launchd.plist(5). Unlike `StartInterval`, a calendar time that has passed during sleep runs at the wake. */
export function agentText({name, argv, variables}: ScheduledJob, log: string): string {
  const environment = Object.entries(variables).map(([key, value]) => element('key', key) + element('string', value));
  return `<?xml version="1.0" encoding="UTF-8"?>
<!-- ${mark} -->
<plist version="1.0"><dict>
  <key>Label</key>${element('string', name)}
  <key>ProgramArguments</key><array>${argv.map(word => element('string', word)).join('')}</array>
  <key>EnvironmentVariables</key><dict>${environment.join('')}</dict>
  <key>StartCalendarInterval</key><dict><key>Minute</key><integer>0</integer></dict>
  <key>RunAtLoad</key><true/>
  <key>StandardErrorPath</key>${element('string', log)}
</dict></plist>
`;
}

export function element(tag: string, text: string): string {
  return `<${tag}>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')}</${tag}>`;
}
