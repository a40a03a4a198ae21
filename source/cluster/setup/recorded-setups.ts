import {gatherEvidence} from '../analysis/evidence.ts';
import {groupsOf} from '../analysis/group.ts';
import {openRouterFindings} from '../findings/routers/open-router-findings.ts';
import {unsafeParameterFindings} from '../findings/setup/unsafe-parameter-findings.ts';
import type {Sample} from '../sample.ts';
import type {Snapshot} from '../snapshot.ts';
import {flawsOf, monitorFlaws} from './flaws.ts';
import type {SetupReading} from './setup-reading.ts';

/**
 * Removes parameters, pg_hba.conf rules and libraries from a snapshot before it is recorded, because they make up most of its size. They stay if the
 * setup has a flaw, because the verdict then depends on them.
 */
export function withShortSetups(snapshot: Snapshot, now: number): Snapshot {
  const evidence = gatherEvidence(snapshot, now);
  const flaws = [...monitorFlaws(evidence), ...groupsOf(evidence).flatMap(group => flawsOf(evidence, group))];
  if ([flaws, openRouterFindings(evidence), unsafeParameterFindings(evidence)].some(({length}) => length > 0))
    return snapshot;
  const hosts = snapshot.hosts.map(({nodeSetup, monitorSetup, ...host}) => ({
    ...host,
    ...(nodeSetup && {nodeSetup: shortened(nodeSetup)}),
    ...(monitorSetup && {monitorSetup: shortened(monitorSetup)}),
  }));
  return {...snapshot, hosts};
}

function shortened(sample: Sample<SetupReading>): Sample<SetupReading> {
  if ('error' in sample) return sample;
  const {libraries: _libraries, server, ...files} = sample.value;
  if (server === undefined) return sample;
  const {access: _access, userMaps: _userMaps, ...rest} = server;
  return {...sample, value: {...files, server: {...rest, parameters: {}}}};
}
