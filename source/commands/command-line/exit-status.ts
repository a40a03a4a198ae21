import type {Level} from '../../cluster/assessment.ts';
import type {Problem} from '../../outcome/outcome.ts';

/** The exit status of `pgaf status` follows the Nagios convention. Its errors use sysexits: 64 usage, 69 unreachable, 78 configuration. */
export function exitStatus(level: Level): number {
  const statuses: Record<Level, number> = {healthy: 0, degraded: 1, changing: 1, blocked: 2, down: 2, unknown: 3};
  return statuses[level];
}

/** The exit status for a problem that stopped a command. A failure inside pgaf has another status than a mistake in the configuration. */
export function problemStatus({kind}: Problem): number {
  return kind === 'configuration' ? configurationStatus : failedStatus;
}

/** The exit status when a check has refused the command, and nothing was changed. */
export const refusedStatus = 4;
export const usageStatus = 64;
export const unreachableStatus = 69;
export const configurationStatus = 78;
/** The exit status for an internal error of pgaf (EX_SOFTWARE in sysexits). */
export const failedStatus = 70;

/** An exit status of a command, and what it means. `N` stands for the status of the program that ran. */
export type ExitMeaning = readonly [status: number | 'N', meaning: string];

const wrongUsage: ExitMeaning = [usageStatus, 'wrong usage'];
const unreachable: ExitMeaning = [unreachableStatus, 'no host can be reached'];
const badConfiguration: ExitMeaning = [configurationStatus, 'the configuration is missing or has a mistake'];
const noTerminal: ExitMeaning = [usageStatus, 'wrong usage, or there is no terminal'];
const interrupted: ExitMeaning = [130, 'interrupted by Ctrl-C'];

/** The exit statuses that most commands share. */
export const commonExits: readonly ExitMeaning[] = [wrongUsage, unreachable, badConfiguration];

/** The exit statuses of each kind of command. Help, the manual page and docs/commands.md list them. */
export const exitMeanings = {
  printed: [[0, 'printed'], wrongUsage],
  printedForCluster: [[0, 'printed'], wrongUsage, badConfiguration],
  console: [[0, 'you left the console'], noTerminal, badConfiguration],
  replay: [
    [0, 'you left the console'],
    noTerminal,
    [configurationStatus, 'there is no recording, or it cannot be read'],
  ],
  demo: [
    [0, 'you left the console'],
    noTerminal,
    [failedStatus, 'the simulated cluster failed'],
    [configurationStatus, 'there is no such scenario, or its file has a mistake'],
  ],
  status: [[0, 'healthy'], [1, 'degraded or changing'], [2, 'blocked or down'], [3, 'unknown'], ...commonExits],
  events: [[0, 'printed'], wrongUsage, [unreachableStatus, 'the monitor cannot be reached'], badConfiguration],
  sessions: [
    [0, 'printed'],
    [1, 'some nodes cannot be read'],
    wrongUsage,
    [unreachableStatus, 'no node can be read'],
    badConfiguration,
  ],
  serve: [
    [0, 'stopped by a signal, installed, or every test alert was accepted'],
    [1, 'a test alert or the installation has failed'],
    [refusedStatus, 'another `pgaf serve` watches the cluster, or the service could not work'],
    wrongUsage,
    badConfiguration,
  ],
  connect: [[0, 'printed'], [1, 'the router could not be written'], ...commonExits],
  logs: [
    [0, 'every log was read'],
    [1, 'some logs were not read'],
    wrongUsage,
    [unreachableStatus, 'no log was read'],
    badConfiguration,
    interrupted,
  ],
  report: [[0, 'written'], [1, 'the file cannot be written'], ...commonExits],
  audit: [[0, 'printed'], [1, 'the audit log cannot be read'], wrongUsage, badConfiguration],
  backup: [
    [0, 'stored and verified'],
    [1, 'failed, nothing is stored'],
    [3, 'stored, but not verified: no host has space for it, or the verification was interrupted'],
    ...commonExits,
  ],
  archive: [[0, 'done'], [1, 'failed, or the cluster has no archive'], ...commonExits],
  backupFetch: [[0, 'done'], [1, 'failed, or the cluster has no watchers'], ...commonExits],
  backupTry: [
    [0, 'the backup has passed'],
    [1, 'the backup has failed, and no longer counts'],
    [3, 'not tested: no standby has space for it, or the test restore was interrupted'],
    ...commonExits,
  ],
  bootstrap: [
    [0, 'done, or nothing to do'],
    [1, 'failed: the same command continues'],
    [3, 'unknown: it may still be running'],
    [refusedStatus, 'refused or not confirmed, also without a terminal and --yes: nothing was changed'],
    ...commonExits,
  ],
  session: [
    ['N', 'the status of the program, or 128 plus the number of the signal that ended it'],
    [refusedStatus, 'refused, because the cluster is read-only'],
    ...commonExits,
  ],
  repair: [
    [0, 'done, or there is nothing to repair'],
    [1, 'failed, or the incident continues'],
    [3, 'unknown: it may still be running'],
    [refusedStatus, 'refused, not confirmed, or no command repairs it: nothing was changed'],
    [usageStatus, 'wrong usage, or no terminal to confirm on and no --yes'],
    unreachable,
    badConfiguration,
  ],
  upgrade: [
    [0, 'done, or the rehearsal has passed'],
    [1, 'failed, or blocked: the message says what runs now'],
    [3, 'unknown: it was interrupted'],
    [refusedStatus, 'refused or not confirmed: nothing was changed'],
    [usageStatus, 'wrong usage, or no terminal to confirm on and no --yes'],
    unreachable,
    badConfiguration,
  ],
  import: [
    [0, 'imported: every table has the rows of the source'],
    [1, 'failed or interrupted: the database is as it was, unless the message says otherwise'],
    [3, 'unknown: the connection was lost'],
    [refusedStatus, 'refused or not confirmed: nothing was changed'],
    [usageStatus, 'wrong usage, or no terminal to confirm on and no --yes'],
    unreachable,
    badConfiguration,
  ],
  undo: [
    [0, 'listed, or restored: the last comparison finds no difference'],
    [1, 'failed, or something is or may be still lost: the message names it'],
    [3, 'unknown: it was interrupted'],
    [refusedStatus, 'refused, not confirmed, or no backup reaches that moment: nothing was changed'],
    [usageStatus, 'wrong usage, or no terminal to confirm on and no --yes'],
    unreachable,
    badConfiguration,
  ],
  action: [
    [0, 'done and verified on the monitor'],
    [1, 'failed'],
    [3, 'unknown: it may still be running'],
    [refusedStatus, 'refused or not confirmed: nothing was changed'],
    [usageStatus, 'wrong usage, or no terminal to confirm on and no --yes'],
    unreachable,
    badConfiguration,
  ],
  configInit: [
    [0, 'written, and no connection failed'],
    [1, 'the file cannot be written, or a connection or container fails'],
    noTerminal,
    unreachable,
    interrupted,
  ],
  configCheck: [[0, 'every connection works'], [1, 'a connection, container or receiver fails'], ...commonExits],
  installOn: [
    [0, 'installed'],
    [1, 'failed'],
    [usageStatus, 'wrong usage, or the tarball cannot be used'],
    [unreachableStatus, 'the host cannot be reached'],
    badConfiguration,
  ],
} satisfies Readonly<Record<string, readonly ExitMeaning[]>>;
