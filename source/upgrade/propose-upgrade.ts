import type {Action, StepTools} from '../actions/action.ts';
import {inspectWithProgress} from '../bootstrap/apply/inspect-hosts.ts';
import {isOwn} from '../bootstrap/files/compose-project.ts';
import {furthestRecord, type UpgradeRecord, upgradeRecordName} from '../bootstrap/files/upgrade-record.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {quoteWord} from '../text/quoting.ts';
import {carryOn, confirmation, takeBack, wayBack} from './later-steps.ts';
import {choicesAfter} from './parts/joining.ts';
import {oneOfEachHost, recordPath, runScripts, type Site} from './parts/site.ts';
import {directions} from './parts/switching.ts';
import type {Target} from './rehearsal/new-image.ts';
import {rehearsal} from './rehearsal/rehearse.ts';
import {startUpgrade} from './start-upgrade.ts';
import type {UpgradeWork} from './upgrade-work.ts';

/** What the user has asked for. `continue` is `pgaf upgrade` alone. */
export type UpgradeOrder = {kind: 'rehearse' | 'upgrade'; target: Target} | {kind: 'continue' | 'back' | 'confirm'};

/** Looks at the hosts, changes nothing, and returns the action that fits the order and the state of the upgrade. */
export async function proposeUpgrade(
  work: UpgradeWork,
  order: UpgradeOrder,
  tools: Pick<StepTools, 'note' | 'signal'>,
): Promise<Outcome<Action>> {
  if (order.kind === 'rehearse') return good(rehearsal(work, order.target));
  const site = await surveySite(work, tools);
  if (!site.ok) return site;
  const read = furthestRecord(site.value.found.surveys);
  if (!read.ok) return read;
  const record = read.value;
  const action = await (record === undefined
    ? firstAction(site.value, order, tools.signal)
    : nextAction(site.value, record, order, tools.signal));
  return action.ok ? good(whileUnchanged(site.value, action.value)) : action;
}

/** The lock is on the monitor, which is down for a part of an upgrade. So an action first checks that no other pgaf has changed the record. */
function whileUnchanged(site: Site, action: Action): Action {
  const scripts = oneOfEachHost(site).map(server => ({
    server,
    input: site.found.surveys.find(({host}) => host === server.host)?.files.get(upgradeRecordName) ?? '',
    lines: [
      `[ "$(cat)" = "$(cat ${quoteWord(recordPath(site, server))} 2>/dev/null)" ] || { echo 'another pgaf has continued the upgrade' >&2; exit 1; }`,
    ],
  }));
  return {
    ...action,
    async conduct(parts) {
      const same = await runScripts(site, scripts, parts.signal);
      if (!same.ok) return {kind: 'refused', message: `${same.problem.message}; nothing was changed`};
      return action.conduct?.(parts) ?? parts.perform(action);
    },
  };
}

async function firstAction(site: Site, order: UpgradeOrder, signal: AbortSignal): Promise<Outcome<Action>> {
  if (order.kind === 'upgrade') return startUpgrade(site, order.target, signal);
  return bad('configuration', 'no upgrade is under way, and none waits for its confirmation', {
    remedy: 'to begin one: `pgaf upgrade --to 17 --rehearse`',
  });
}

async function surveySite(work: UpgradeWork, tools: Pick<StepTools, 'note' | 'signal'>): Promise<Outcome<Site>> {
  const bootstrap = await work.bootstrapWork(work.configuration);
  if (!bootstrap.ok) return bootstrap;
  const found = await inspectWithProgress(bootstrap.value, tools);
  if (!found.ok) return found;
  const {cluster, surveys} = found.value;
  for (const {host, unreachable, docker, hidden, containers} of surveys) {
    const problem = unreachable ?? (docker !== undefined && 'problem' in docker ? docker.problem : undefined);
    if (problem !== undefined)
      return bad('configuration', `an upgrade needs every host, and ${host} does not answer: ${problem.message}`);
    const [foreign] = [...containers].find(([, each]) => !isOwn(cluster, each)) ?? [];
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
  return good({work, bootstrap: bootstrap.value, found: found.value});
}

async function nextAction(
  site: Site,
  record: UpgradeRecord,
  {kind}: UpgradeOrder,
  signal: AbortSignal,
): Promise<Outcome<Action>> {
  const {phase} = record;
  const refuse = (message: string, remedy: string) => bad('configuration', message, {remedy});
  if (phase === 'upgraded' || phase === 'returned') {
    if (kind === 'confirm') return confirmation(site, record, signal);
    if (kind === 'back' && phase === 'upgraded') return wayBack(site, record, signal);
    const state =
      phase === 'upgraded'
        ? `was upgraded to PostgreSQL ${record.new.major}`
        : `has returned to PostgreSQL ${record.old.major}`;
    return refuse(`the cluster ${state}`, choicesAfter(record).join('. '));
  }
  if (kind === 'confirm') return refuse('the upgrade has not ended', '`pgaf upgrade` continues it');
  if (phase === 'stopping') return good(takeBack(site, record));
  const isForward = phase === 'switching' || phase === 'joining';
  if (isForward && kind === 'back') return wayBack(site, record, signal);
  const meaning = [`continues the interrupted ${isForward ? 'upgrade' : 'return'} around the data of ${record.first}`];
  return good(carryOn(site, record, isForward ? directions.forward : directions.back, meaning));
}
