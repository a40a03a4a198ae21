import {setTimeout} from 'node:timers/promises';
import type {ActionOutcome, Parts, Step} from '../../actions/action.ts';
import {monitorOf, primaryOf} from '../../actions/checks/cluster-facts.ts';
import {backupInConsole} from '../../backup/work/backup-action.ts';
import {inspectWithProgress} from '../../bootstrap/apply/inspect-hosts.ts';
import {conductBootstrap} from '../../bootstrap/changes/conduct.ts';
import {proposeBootstrap} from '../../bootstrap/changes/whole-bootstrap.ts';
import {noChoices} from '../../bootstrap/files/choices.ts';
import {imageOfRouter} from '../../bootstrap/files/router/cluster-routers.ts';
import type {UpgradeRecord} from '../../bootstrap/files/upgrade-record.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {good, problemLine} from '../../outcome/outcome.ts';
import {aftercareScript, firstStatisticsScript} from '../scripts/aftercare.ts';
import {tidyScript} from '../scripts/exchange.ts';
import {type UpgradeWork, upgradePart} from '../upgrade-work.ts';
import {inServer, inVolume, nodesAround, recordStep, runScripts, type Site, scriptStep, serversOf} from './site.ts';
import {type Direction, directions} from './switching.ts';

/** The configuration with the image of one version, and with what the old monitor knew. */
export function configurationOf(
  {hosts, bootstrap, omits: _omits, ...rest}: ClusterConfiguration,
  record: Omit<UpgradeRecord, 'old' | 'new'>,
  image: string,
): ClusterConfiguration {
  const {failover: _failover, ...settings} = bootstrap;
  const {numberSyncStandbys, failover, nodes} = record;
  return {
    ...rest,
    image,
    bootstrap: {...settings, numberSyncStandbys, ...(failover !== undefined && {failover})},
    hosts: hosts.map(host =>
      host.node === undefined ? host : {...host, node: {...host.node, ...nodes[host.node.container]}},
    ),
  };
}

/** Completes the cluster around its first node with an ordinary bootstrap. Then it tends the data, and takes a backup. Writes continue. */
export async function conductJoining(
  site: Site,
  record: UpgradeRecord,
  direction: Direction,
  parts: Parts,
): Promise<ActionOutcome> {
  const {work} = site;
  const {name} = site.found.cluster;
  const {image, major} = record[direction.to];
  const isForward = direction === directions.forward;
  const perform = (title: string, steps: readonly Step[]) =>
    parts.perform(upgradePart({name, title, steps, message: ''}));
  const onPrimary = (title: string, script: string) => {
    const reading = monitorOf(work.situation());
    const {first} = nodesAround(site, {first: (reading && primaryOf(reading)?.name) ?? record.first});
    return isForward
      ? [
          scriptStep(
            site,
            title,
            first.map(server => ({server, lines: [inServer(site, server, ['sh', '-c', script])]})),
          ),
        ]
      : [];
  };
  // The old data of the upgraded node shares its files with the new data. After a return, no old data is needed any more.
  const tidying = serversOf(site).map(server => ({
    server,
    lines: [
      inVolume(site, server, image, [tidyScript, ...(!isForward || server.container === record.first ? ['old'] : [])]),
    ],
  }));
  const stages: readonly (() => Promise<ActionOutcome>)[] = [
    () =>
      perform(`${record.first} is alone`, [
        ...onPrimary('gather first statistics for the planner', firstStatisticsScript),
        scriptStep(
          site,
          `${record.first} accepts writes, and is alone: there is no failover until a standby has copied its data`,
          tidying,
        ),
      ]),
    () =>
      withQuickCheckpoints(site, record, () =>
        completeCluster(work, configurationOf(work.configuration, record, image), parts),
      ),
    async () => {
      const steps = onPrimary(
        'update the extensions, rebuild the indexes on text, and gather statistics',
        aftercareScript,
      );
      return steps.length === 0 ? {kind: 'done', message: ''} : perform('Aftercare of the upgrade', steps);
    },
  ];
  const configured = await work.configureImage(image);
  for (const stage of stages) {
    const outcome = await stage();
    if (outcome.kind !== 'done') return outcome;
  }
  const backup = await takeNewBackup(work, parts);
  const ended = await perform('End of the upgrade', [recordStep(site, {...record, phase: direction.end})]);
  if (ended.kind !== 'done') return ended;
  const routers = site.found.cluster.settings.router;
  const keepsImage =
    isForward && routers !== undefined && imageOfRouter({...site.found.cluster, image}, routers) === image;
  const lines = [
    `the cluster runs PostgreSQL ${major}${isForward ? '' : ' again'}`,
    configured,
    ...backup,
    ...(keepsImage ? ['The routers still run the old image. `pgaf apply --rolling` recreates them.'] : []),
    ...choicesAfter({...record, phase: direction.end}),
  ];
  return {kind: 'done', message: lines.join('\n')};
}

/** What is left to decide after an upgrade, or after its return. */
export function choicesAfter({phase, old, new: newer}: UpgradeRecord): readonly string[] {
  return phase === 'upgraded'
    ? [
        `If the application works, delete the data of PostgreSQL ${old.major}: \`pgaf upgrade --confirm\``,
        'If it does not: `pgaf upgrade --back`',
      ]
    : [
        `Each node keeps its data of PostgreSQL ${newer.major} in ~/upgrade/left. To delete it: \`pgaf upgrade --confirm\``,
      ];
}

const hastening = String.raw`select 'checkpoint' from pg_stat_progress_basebackup where phase = 'waiting for checkpoint to finish' limit 1 \gexec`;

/** The copy of a standby waits for a checkpoint that is spread over minutes. The first node should not be alone for that long. */
async function withQuickCheckpoints<T>(site: Site, record: UpgradeRecord, work: () => Promise<T>): Promise<T> {
  const ended = new AbortController();
  const scripts = nodesAround(site, record).first.map(server => ({
    server,
    lines: [inServer(site, server, ['sh', '-c', 'printf %s "$1" | psql -Xq', 'hasten', hastening])],
  }));
  const repeating = (async () => {
    while (await setTimeout(3000, true, {signal: ended.signal}).catch(() => false))
      await runScripts(site, scripts, ended.signal);
  })();
  try {
    return await work();
  } finally {
    ended.abort();
    await repeating;
  }
}

async function completeCluster(
  work: UpgradeWork,
  configuration: ClusterConfiguration,
  parts: Parts,
): Promise<ActionOutcome> {
  const prepared = await work.bootstrapWork(configuration);
  if (!prepared.ok) return {kind: 'failed', message: problemLine(prepared.problem)};
  const bootstrap = {...prepared.value, choices: {...prepared.value.choices, isUpgrading: true}};
  parts.waitFor('the hosts to be checked again');
  const found = await inspectWithProgress(bootstrap, {note: () => undefined, signal: parts.signal});
  if (!found.ok) return {kind: 'failed', message: problemLine(found.problem)};
  const proposed = proposeBootstrap(bootstrap, noChoices, found.value, work.situation());
  return conductBootstrap({...proposed, forced: true, wasRead: false, agrees: async () => good(undefined)}, parts);
}

/** With an archive, the bootstrap has taken it. A backup that fails does not hold up the end. */
async function takeNewBackup({configuration, ask}: UpgradeWork, {perform}: Parts): Promise<readonly string[]> {
  if (configuration.backup?.archive !== undefined) return [];
  const action = backupInConsole(configuration, {directory: undefined, rate: undefined}, ask);
  const {kind, message} = action.ok ? await perform(action.value) : {kind: 'failed', message: action.problem.message};
  return [
    kind === 'done'
      ? `A new backup is ${message.split('\n')[0]}.`
      : `The new backup has failed: ${message}. Type \`pgaf backup\`.`,
  ];
}
