import {programText} from '../programs/program-text.ts';

/** The comment of the trigger `pgaf_guard`. It is a number, so that an older pgaf does not replace a newer guard. */
export const guardRevision = 1;

/** Installs or updates the election guard. It runs in one transaction on the monitor's database, as a superuser. */
export const guardScript = programText('monitor/guard.sql', {GUARD_REVISION: guardRevision});
