import type {Action, StepTools} from '../actions/action.ts';
import {nothingChanged} from '../actions/run/early-end.ts';
import {inspectWithProgress} from '../bootstrap/apply/inspect-hosts.ts';
import {isCreatedByBootstrap} from '../bootstrap/files/compose-project.ts';
import {imageFor} from '../bootstrap/files/extensions.ts';
import {recordsOn, type UpgradeRecord} from '../bootstrap/files/upgrade-record.ts';
import {problemOn} from '../bootstrap/survey/host/facts.ts';
import {isUpgradeRunning, newestNote, upgradeNoteName} from '../cluster/readings/notes/upgrade-note.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {quoteWord} from '../text/quoting.ts';
import {catchingUp, deletion, repeatedPostUpgrade} from './after-upgrade.ts';
import {continueUpgrade, createAgain} from './continue-upgrade.ts';
import {runScripts} from './parts/host-scripts.ts';
import {hasReturned, recordPath} from './parts/notes.ts';
import {choicesAfter} from './parts/post-upgrade.ts';
import {directions} from './parts/switching.ts';
import {missingServers, oneOfEachHost, surveyOf, type UpgradeHosts} from './parts/upgrade-hosts.ts';
import type {UpgradeTarget} from './rehearsal/new-image.ts';
import {rehearsal} from './rehearsal/rehearse.ts';
import {rollBack} from './rollback.ts';
import {startUpgrade} from './start-upgrade.ts';
import type {UpgradeContext} from './upgrade-context.ts';

/** What the user has asked for. `continue` is `pgaf upgrade` alone. */
export type UpgradeRequest =
  {kind: 'rehearse' | 'upgrade'; target: UpgradeTarget} | {kind: 'continue' | 'back' | 'delete-old'};

/** Looks at the hosts, changes nothing, and returns the action that fits the order and the state of the upgrade. */
export async function proposeUpgrade(
  work: UpgradeContext,
  asked: UpgradeRequest,
  tools: Pick<StepTools, 'note' | 'signal'>,
): Promise<Outcome<Action>> {
  const {bootstrap} = work.configuration;
  const order =
    'target' in asked ? {...asked, target: {...asked.target, image: imageFor(asked.target.image, bootstrap)}} : asked;
  if (order.kind === 'rehearse') return good(rehearsal(work, order.target));
  const site = await surveySite(work, tools);
  if (!site.ok) return site;
  const action = await nextAction(site.value, order, tools.signal);
  return action.ok ? good(whileUnchanged(site.value, action.value)) : action;
}

/** The lock is on the monitor, which is down for a part of an upgrade. So an action first checks that no other pgaf has changed the record. */
function whileUnchanged(site: UpgradeHosts, action: Action): Action {
  const scripts = oneOfEachHost(site).map(server => ({
    server,
    input: surveyOf(site, server)?.files.get(upgradeNoteName) ?? '',
    lines: [
      `[ "$(cat)" = "$(cat ${quoteWord(recordPath(site, server))} 2>/dev/null)" ] || { echo 'another pgaf has continued the upgrade' >&2; exit 1; }`,
    ],
  }));
  return {
    ...action,
    async conduct(parts) {
      const same = await runScripts(site, scripts);
      if (!same.ok) return {kind: 'refused', message: `${same.problem.message}; ${nothingChanged}`};
      return action.conduct?.(parts) ?? parts.perform(action);
    },
  };
}

async function surveySite(
  work: UpgradeContext,
  tools: Pick<StepTools, 'note' | 'signal'>,
): Promise<Outcome<UpgradeHosts>> {
  const bootstrap = await work.bootstrapWork(work.configuration);
  if (!bootstrap.ok) return bootstrap;
  const found = await inspectWithProgress(bootstrap.value, tools);
  if (!found.ok) return found;
  const {cluster, surveys} = found.value;
  for (const {host, hidden, containers} of surveys) {
    const [foreign] = [...containers].find(([, each]) => !isCreatedByBootstrap(cluster, each)) ?? [];
    if (foreign !== undefined)
      return bad(
        'configuration',
        `pgaf did not create ${foreign} on ${host}, so it cannot create it again with another image`,
        {
          remedy: '`pgaf bootstrap --plan` says how to move the cluster to pgaf; the rehearsal works without that',
        },
      );
    if (hidden[0] !== undefined)
      return bad('configuration', `${hidden[0].user} may not read ${hidden[0].path} on ${host}`, {
        remedy: `connect as ${hidden[0].owner}`,
      });
  }
  const records = recordsOn(surveys);
  return records.ok ? good({work, bootstrap: bootstrap.value, found: found.value, records: records.value}) : records;
}

async function nextAction(site: UpgradeHosts, order: UpgradeRequest, signal: AbortSignal): Promise<Outcome<Action>> {
  const record = newestNote([...site.records.values()]);
  const lost = site.found.surveys.flatMap(survey => {
    const problem = problemOn(survey);
    return problem === undefined ? [] : [`${survey.host} does not answer: ${problem.message}`];
  });
  // Of two hosts that do not answer, one may know of a later step, or have the only copy of a commit.
  if (lost.length > 1) return bad('configuration', `an upgrade can do without one host at most. ${lost.join('. ')}`);
  if (record !== undefined && isUpgradeRunning(record)) return whileUpgradeRuns(site, record, order);
  if (record !== undefined && site.found.surveys.some(each => hasReturned(site, record, each)))
    return order.kind === 'continue'
      ? good(catchingUp(site, record))
      : bad('configuration', 'a host has missed the end of the upgrade', {remedy: 'first type `pgaf upgrade`'});
  const keepsData = [...site.records.values()].some(({isOver}) => isOver !== true);
  if (record !== undefined && (record.isOver !== true || (keepsData && order.kind === 'delete-old')))
    return afterEnd(site, record, order, signal);
  if (order.kind !== 'upgrade')
    return bad('configuration', 'no upgrade is under way, and no data of one is left', {
      remedy: 'to begin one: `pgaf upgrade --to 17 --rehearse`',
    });
  return lost.length === 0
    ? startUpgrade(site, order.target, signal)
    : bad('configuration', `an upgrade needs every host, and ${lost.join('')}`);
}

async function whileUpgradeRuns(
  site: UpgradeHosts,
  record: UpgradeRecord,
  {kind}: UpgradeRequest,
): Promise<Outcome<Action>> {
  const {phase, first} = record;
  if (kind === 'delete-old')
    return bad('configuration', 'the upgrade has not ended', {remedy: '`pgaf upgrade` continues it'});
  if (phase === 'stopping') {
    // Without its primary and its monitor, the old cluster cannot fail over.
    const missing = missingServers(site, record);
    const isHeadless = missing.includes(first) && missing.includes(site.found.cluster.monitor.container);
    return isHeadless ? createAgain(site, record, directions.back) : good(rollBack(site, record));
  }
  if (phase !== 'switching' && phase !== 'joining') return continueUpgrade(site, record, directions.back);
  return kind === 'back'
    ? createAgain(site, record, directions.back)
    : continueUpgrade(site, record, directions.forward);
}

async function afterEnd(
  site: UpgradeHosts,
  record: UpgradeRecord,
  {kind}: UpgradeRequest,
  signal: AbortSignal,
): Promise<Outcome<Action>> {
  const isUpgraded = record.phase === 'upgraded';
  if (kind === 'delete-old') return deletion(site, record, signal);
  if (kind === 'back' && isUpgraded) return createAgain(site, record, directions.back);
  if (kind === 'continue' && record.needsAftercare === true) return good(repeatedPostUpgrade(site, record));
  const state = isUpgraded
    ? `was upgraded to PostgreSQL ${record.new.major}`
    : `has returned to PostgreSQL ${record.old.major}`;
  return bad('configuration', `the cluster ${state}`, {remedy: choicesAfter(record).join('. ')});
}
