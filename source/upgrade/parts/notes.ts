import type {Step} from '../../actions/action.ts';
import {type DesiredContainer, folderOn} from '../../bootstrap/files/desired-cluster.ts';
import {type UpgradeRecord, upgradeRecordText} from '../../bootstrap/files/upgrade-record.ts';
import {isLeftBehind, roundOf, upgradeNoteName} from '../../cluster/readings/notes/upgrade-note.ts';
import {commandLine} from '../upgrade-context.ts';
import {scriptStep, writing} from './host-scripts.ts';
import {lostHosts, missingServers, oneOfEachHost, type UpgradeHosts} from './upgrade-hosts.ts';

export function recordStep(site: UpgradeHosts, record: UpgradeRecord): readonly Step[] {
  const scripts = oneOfEachHost(site).map(server => writing(site, server, upgradeNoteName, upgradeRecordText(record)));
  return scriptStep(
    site,
    `record the upgrade phase on every host: ${record.isOver ? 'finished' : record.phase}`,
    scripts,
  );
}

export function recordPath(site: UpgradeHosts, {host}: DesiredContainer): string {
  return `${folderOn(site.found.cluster, host)}/${upgradeNoteName}`;
}

export function lacksServers(site: UpgradeHosts, record: UpgradeRecord): boolean {
  return lostHosts(site).length > 0 || missingServers(site, record).length > 0;
}

/** The record with which an upgrade continues. If a server is missing, the note on its host is old from now on. */
export function continued(site: UpgradeHosts, record: UpgradeRecord): UpgradeRecord {
  return lacksServers(site, record) ? {...record, round: roundOf(record) + 1, hasLostServer: true} : record;
}

/** Whether the upgrade has continued without a host that answers again. */
export function hasReturned(
  {records}: UpgradeHosts,
  record: UpgradeRecord,
  {host}: Pick<DesiredContainer, 'host'>,
): boolean {
  const own = records.get(host);
  return own !== undefined && isLeftBehind(own, record);
}

/** Deletes the notes. While a missing host may still have one, they stay and say that the upgrade is over. */
export function forgetRecordStep(site: UpgradeHosts, record: UpgradeRecord): readonly Step[] {
  if (lacksServers(site, record)) return recordStep(site, {...record, isOver: true});
  const scripts = oneOfEachHost(site).map(server => ({
    server,
    lines: [commandLine(['rm', '-f', recordPath(site, server)])],
  }));
  return scriptStep(site, 'delete the notes of the upgrade', scripts);
}
