import {leaseSeconds} from '../cluster/analysis/failover/timeouts.ts';
import {programText} from '../programs/program-text.ts';

/** The comment of the trigger `pgaf_guard`. A plan replaces only a guard with a lower revision. */
export const guardRevision = 2;

/** What the files of the guard share with the rest of pgaf. */
export const guardValues = {
  GUARD_REVISION: guardRevision,
  LEASE_OVERDUE: leaseSeconds.overdue,
  SHORTEST_LEASE: leaseSeconds.shortest,
  LEASE_MARGIN: leaseSeconds.margin,
};

/** Installs or updates the election guard. It runs in one transaction on the monitor's database, as a superuser. */
export const guardScript = programText('monitor/guard.sql', guardValues);

/** The versions of the extension pgautofailover whose decisions the guard knows. */
export const guardedVersions: readonly string[] = ['2.0', '2.1', '2.2'];

/** The start of the statement with which a person overrules the guard in the group of the row `node`. */
export const overruleCall = 'SELECT pgaf.overrule(node.formationid, node.groupid)';
