import type {Action, ActionOutcome, Parts} from '../actions/action.ts';
import {warning} from '../actions/checks/check.ts';
import {resumes} from '../actions/run/why-ended.ts';
import {keptImage} from '../backup/kept-version.ts';
import type {DesiredContainer, DesiredNode} from '../bootstrap/files/desired-cluster.ts';
import type {UpgradeRecord} from '../bootstrap/files/upgrade-record.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {duration} from '../text/duration.ts';
import {utcText} from '../text/utc-text.ts';
import {sentence} from '../text/words.ts';
import {conductJoining} from './parts/joining.ts';
import {
  dockerLine,
  forgetRecordStep,
  inVolume,
  lookInVolume,
  nodesAround,
  recordStep,
  runScripts,
  type Site,
  scriptStep,
  serversOf,
} from './parts/site.ts';
import {takeBackSteps} from './parts/stopping.ts';
import {type Direction, directions, leavingSteps, switchingSteps} from './parts/switching.ts';
import {readFacts} from './rehearsal/facts.ts';
import {clearScript, hasOldDataScript} from './scripts/exchange.ts';
import {backedUpCheck, lackOfRoom} from './upgrade-guards.ts';
import {nodePlaces, upgradePart} from './upgrade-work.ts';

/** Leaves out the usual advice of a failed action. It does not hold in an upgrade, whose containers must not be started one by one. */
function withoutAdvice(message: string): string {
  return message
    .replaceAll(/\. Nobody can write now: .*/g, '')
    .replaceAll(`; ${resumes}`, '')
    .replace('; nothing was changed', '');
}

/** Says what to type after a part has stopped halfway. */
export function unlessDone(outcome: ActionOutcome): ActionOutcome {
  if (outcome.kind === 'done') return outcome;
  const reason = withoutAdvice(outcome.message);
  return {
    kind: 'failed',
    message: `${reason}\nThe upgrade has not ended, and writes may be stopped. Type \`pgaf upgrade\` to continue, or \`pgaf upgrade --back\`.`,
  };
}

/** `reason` says why the upgrade has stopped. */
export async function conductTakeBack(
  site: Site,
  record: UpgradeRecord,
  reason: string,
  {perform}: Parts,
): Promise<ActionOutcome> {
  const taken = await perform(takeBack(site, record), true);
  return taken.kind === 'done'
    ? {kind: 'failed', message: `${withoutAdvice(reason)}\n${sentence(taken.message)}.`}
    : unlessDone({...taken, message: `${reason}\n${taken.message}`});
}

/** An upgrade that was interrupted before its new data counted. The cluster may have changed since, so it is not continued. */
export function takeBack(site: Site, record: UpgradeRecord): Action {
  return upgradePart({
    name: site.found.cluster.name,
    title: 'End of an interrupted upgrade',
    steps: takeBackSteps(site, record),
    meaning: [
      `the upgrade stopped before it had changed the data: PostgreSQL ${record.old.major} starts again, with every commit`,
    ],
    message: `the upgrade was taken back: the cluster runs PostgreSQL ${record.old.major}, and no commit is lost`,
  });
}

/** Runs what is left of a direction. */
export function carryOn(site: Site, record: UpgradeRecord, direction: Direction, meaning: readonly string[]): Action {
  const {name} = site.found.cluster;
  const isForward = direction === directions.forward;
  const title = `${isForward ? 'Upgrade' : 'Return'} to PostgreSQL ${record[direction.to].major}`;
  const steps =
    record.phase === direction.switching
      ? [
          ...(isForward ? [recordStep(site, record)] : leavingSteps(site, record)),
          ...switchingSteps(site, record, direction),
        ]
      : [recordStep(site, record)];
  const part = upgradePart({name, title, steps, meaning, message: ''});
  return {
    ...part,
    async conduct(parts) {
      const switched = await parts.perform(part, true);
      return unlessDone(switched.kind === 'done' ? await conductJoining(site, record, direction, parts) : switched);
    },
  };
}

/** The return to the data that a standby has kept. It works also if the new version has never started. */
export async function wayBack(site: Site, record: UpgradeRecord, signal: AbortSignal): Promise<Outcome<Action>> {
  const {old, stoppedAt} = record;
  const {monitor} = site.found.cluster;
  const {first, others} = nodesAround(site, record);
  const kept = new Set<DesiredContainer>();
  const asking = [monitor, ...others].map(server => ({
    server,
    lines: [lookInVolume(site, server, record.new.image, [hasOldDataScript, String(old.major)])],
    read: () => kept.add(server),
  }));
  const asked = await runScripts(site, asking, signal);
  if (!asked.ok) return asked;
  const priority = ({container}: DesiredNode) => record.nodes[container]?.candidatePriority ?? 0;
  const [source] = others.filter(node => kept.has(node)).toSorted((one, other) => priority(other) - priority(one));
  if (source === undefined || !kept.has(monitor))
    return bad(
      'configuration',
      `${source === undefined ? 'no standby has its' : 'the monitor has lost its'} data of PostgreSQL ${old.major}`,
      {
        remedy: 'only a backup leads back: `pgaf help restore`',
      },
    );
  const age = duration((site.work.situation().now - Date.parse(stoppedAt)) / 1000);
  const action = carryOn(site, {...record, phase: 'switching back', first: source.container}, directions.back, [
    `loses every commit of PostgreSQL ${record.new.major}: all since ${utcText(Date.parse(stoppedAt))}, ${age} ago; unlogged tables are empty afterwards`,
    `writes stop until ${source.container} runs with its old data; it is alone until the other nodes have copied it`,
    `each node keeps its data of PostgreSQL ${record.new.major} until \`pgaf upgrade --confirm\``,
    'restart a router beside the application if it finds no primary afterwards',
  ]);
  const bytes = Math.max(
    0,
    ...site.found.surveys.flatMap(({servers}) => [...servers.values()].map(each => each.bytes)),
  );
  const lack = lackOfRoom(site.found, first, bytes);
  const room = warning('room', lack === undefined, 'every node has room for both versions', lack ?? '', {
    fault: lack ?? '',
  });
  return good({
    ...action,
    tier: 'destructive',
    preflight: () => [room],
    plan: situation => ({...action.plan(situation), confirmation: 'back'}),
  });
}

/** Deletes the data of the version that does not run. */
export async function confirmation(site: Site, record: UpgradeRecord, signal: AbortSignal): Promise<Outcome<Action>> {
  const [running, other] = record.phase === 'upgraded' ? [record.new, record.old] : [record.old, record.new];
  const places = await nodePlaces(site.work);
  const facts = places.ok ? await readFacts(places.value.primary, signal) : places;
  if (!facts.ok) return facts;
  const backedUp = await backedUpCheck(site, facts.value);
  const scripts = serversOf(site).map(server => ({
    server,
    lines: [
      inVolume(site, server, running.image, [clearScript]),
      `${dockerLine(site, server, 'image', 'rm', keptImage(server.container, running.major))} >/dev/null 2>&1 || :`,
    ],
  }));
  const action = upgradePart({
    name: site.found.cluster.name,
    title: `Deletion of the data of PostgreSQL ${other.major}`,
    steps: [scriptStep(site, 'delete that data on every host', scripts), forgetRecordStep(site)],
    meaning: [
      `the cluster keeps running PostgreSQL ${running.major}; only a backup leads to ${other.major} afterwards`,
    ],
    message: `the data of PostgreSQL ${other.major} is deleted; the hosts keep its image for its backups`,
  });
  return good({...action, preflight: () => [backedUp]});
}
