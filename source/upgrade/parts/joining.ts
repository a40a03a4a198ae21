import {setTimeout} from 'node:timers/promises';
import type {ActionOutcome, Step, SubActionRunner} from '../../actions/action.ts';
import {monitorOf} from '../../actions/checks/cluster-facts.ts';
import {inspectWithProgress} from '../../bootstrap/apply/inspect-hosts.ts';
import {runBootstrap} from '../../bootstrap/changes/run-bootstrap.ts';
import {proposeBootstrap} from '../../bootstrap/changes/whole-bootstrap.ts';
import {withPackages} from '../../bootstrap/files/built-image.ts';
import {extensionsInFile} from '../../bootstrap/files/extensions.ts';
import type {UpgradeRecord} from '../../bootstrap/files/upgrade-record.ts';
import {nodeOf, serves} from '../../bootstrap/survey/membership.ts';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {problemLine} from '../../outcome/outcome.ts';
import {tidyScript} from '../scripts/exchange.ts';
import {firstStatisticsScript} from '../scripts/post-upgrade.ts';
import {upgradePart} from '../upgrade-context.ts';
import {inServer, inVolume, runScripts, scriptStep} from './host-scripts.ts';
import {recordStep} from './notes.ts';
import {onPrimaryStep, runPostUpgrade} from './post-upgrade.ts';
import {directions, type UpgradeDirection} from './switching.ts';
import {unlessDone} from './unfinished.ts';
import {lostHosts, nodesAround, serversOf, type UpgradeHosts} from './upgrade-hosts.ts';

/** The configuration with the image of one version, and with what the old monitor knew. It has the hosts that answer, that of the first node first. */
function configurationOf(site: UpgradeHosts, record: UpgradeRecord, image: string): ClusterConfiguration {
  const {hosts, bootstrap, omits: _omits, ...rest} = site.work.configuration;
  const {failover: _failover, ...settings} = bootstrap;
  const {numberSyncStandbys, failover, nodes} = record;
  // The list may have changed since the upgrade, and the old version may have no package for a new entry.
  const extensions = extensionsInFile(Object.values(record.old.files)[0]);
  const lost = lostHosts(site);
  const left = hosts
    .filter(({name}) => !lost.includes(name))
    .map(host => (host.node === undefined ? host : {...host, node: {...host.node, ...nodes[host.node.container]}}));
  // A bootstrap that finds no primary starts the first node of its configuration first.
  const leads = ({node}: HostConfiguration) =>
    Number(record.hasLostServer === true && node?.container === record.first);
  return {
    ...rest,
    image,
    bootstrap: {...settings, extensions, numberSyncStandbys, ...(failover !== undefined && {failover})},
    hosts: left.toSorted((one, other) => leads(other) - leads(one)),
  };
}

/** Releases the servers, and deletes what is no way back. With `old`, that is the old data too. */
export function tidyingStep(site: UpgradeHosts, title: string, image: string, what: 'spent' | 'old'): readonly Step[] {
  const scripts = serversOf(site).map(server => ({server, lines: [inVolume(site, server, image, [tidyScript, what])]}));
  return scriptStep(site, title, scripts);
}

/** Completes the cluster around its first node with an ordinary bootstrap, and ends the upgrade. Writes continue. */
export async function joinRemainingNodes(
  site: UpgradeHosts,
  record: UpgradeRecord,
  direction: UpgradeDirection,
  parts: SubActionRunner,
): Promise<ActionOutcome> {
  const {name} = site.found.cluster;
  const {image} = record[direction.to];
  const isForward = direction === directions.forward;
  const perform = (title: string, steps: readonly Step[]) =>
    parts.perform(upgradePart({name, title, steps, message: ''}));
  const isRunning = serves(nodeOf(monitorOf(site.work.situation()), record.first));
  const ended: UpgradeRecord = {...record, phase: direction.end, needsAftercare: true};
  const stages: readonly (() => Promise<ActionOutcome>)[] = [
    () =>
      perform(`${record.first} is alone`, [
        ...(isForward && isRunning
          ? onPrimaryStep(site, record, 'gather first statistics for the planner', firstStatisticsScript)
          : []),
        ...tidyingStep(
          site,
          `${record.first} ${isRunning ? 'accepts writes' : 'has the data'}, and is alone: there is no failover until a standby has copied its data`,
          image,
          'spent',
        ),
      ]),
    () => completeCluster(site, record, direction, parts),
    () =>
      perform('End of the upgrade', [
        // Until now, the old data of a standby was the only copy beside the first node's.
        ...(isForward ? [] : tidyingStep(site, 'delete the old data that the standbys had kept', image, 'old')),
        ...recordStep(site, ended),
      ]),
  ];
  const configured = await site.work.configureImage(withPackages(image, []));
  for (const stage of stages) {
    const outcome = await stage();
    if (outcome.kind !== 'done') return unlessDone(site, outcome);
  }
  return runPostUpgrade(site, ended, [configured], parts);
}

const hastening = String.raw`select 'checkpoint' from pg_stat_progress_basebackup where phase = 'waiting for checkpoint to finish' limit 1 \gexec`;

/** The copy of a standby waits for a checkpoint that is spread over minutes. The first node should not be alone for that long. */
async function withQuickCheckpoints<T>(site: UpgradeHosts, record: UpgradeRecord, work: () => Promise<T>): Promise<T> {
  const ended = new AbortController();
  const scripts = nodesAround(site, record).first.map(server => ({
    server,
    lines: [inServer(site, server, ['sh', '-c', 'printf %s "$1" | psql -Xq', 'hasten', hastening])],
  }));
  const repeating = (async () => {
    while (await setTimeout(3000, true, {signal: ended.signal}).catch(() => false)) await runScripts(site, scripts);
  })();
  try {
    return await work();
  } finally {
    ended.abort();
    await repeating;
  }
}

/** Creates every server that is missing on the hosts that answer. */
export async function completeCluster(
  site: UpgradeHosts,
  record: UpgradeRecord,
  {to}: UpgradeDirection,
  parts: SubActionRunner,
): Promise<ActionOutcome> {
  const {work} = site;
  const prepared = await work.bootstrapWork(configurationOf(site, record, record[to].image));
  if (!prepared.ok) return {kind: 'failed', message: problemLine(prepared.problem)};
  const bootstrap = {...prepared.value, choices: {...prepared.value.choices, isUpgrading: true}};
  parts.waitFor('the hosts to be checked again');
  const found = await inspectWithProgress(bootstrap, {note: () => undefined, signal: parts.signal});
  if (!found.ok) return {kind: 'failed', message: problemLine(found.problem)};
  const proposed = proposeBootstrap(bootstrap, found.value, work.situation());
  const title = `${to === 'new' ? 'Upgrade' : 'Return'} to PostgreSQL ${record[to].major}`;
  const confirmed = {...proposed, title, forced: true, wasRead: false, confirmMore: async () => true};
  return withQuickCheckpoints(site, record, () => runBootstrap(confirmed, parts));
}
