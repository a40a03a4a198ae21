import {fewNames} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {RuleFinding} from '../assessment.ts';
import {endOfSupport} from '../end-of-support.ts';
import {advice, pgafCommand} from '../fixes/fix.ts';
import {isCreatedByPgaf, isOutdatedStartScript} from '../readings/containers/start-script-revision.ts';
import {current, latest} from '../sample.ts';
import type {Snapshot} from '../snapshot.ts';

const dayMs = 86_400_000;
/** PostgreSQL has new fixes every three months. */
const oldImageMs = 122 * dayMs;

type NodeSoftware = {name: string; version: number; installedAt?: number; isOwn: boolean};

/** Reports software that lacks fixes. Only a start script that can lose commits lowers the verdict. */
export function versionFindings({nodes, now, snapshot}: Evidence): readonly RuleFinding[] {
  const all = nodes.flatMap(({name, host, container}): readonly NodeSoftware[] => {
    const software = latest(host?.nodeSetup)?.value.server?.software;
    return software === undefined ? [] : [{name, ...software, isOwn: isCreatedByPgaf(container)}];
  });
  const fix = all.every(({isOwn}) => isOwn)
    ? 'Type `pgaf update`'
    : 'Give every node the newest image of its major version, the standbys first';
  return [
    ...differentVersions(all, fix),
    ...oldImage(all, now, fix),
    ...lastMonths(all, now),
    ...oldStartScript(snapshot),
  ];
}

function oldStartScript({hosts}: Snapshot): readonly RuleFinding[] {
  const old = hosts.flatMap(({node, nodeDisk, monitor, monitorDisk}) => [
    ...(node && isOutdatedStartScript(current(nodeDisk)?.gateRevision) ? [node.container] : []),
    ...(monitor && isOutdatedStartScript(current(monitorDisk)?.gateRevision) ? [monitor.container] : []),
  ]);
  if (old.length === 0) return [];
  return [
    {
      code: 'old-start-script',
      severity: 'info',
      node: null,
      title: `the start script of ${fewNames(old)} is outdated`,
      evidence: ['it lacks the latest automatic repairs, which can matter in a failover'],
      remedy: 'Type `pgaf apply --rolling`',
    },
  ];
}

function versionText({version}: NodeSoftware): string {
  return `${Math.floor(version / 10_000)}.${version % 100}`;
}

function differentVersions(all: readonly NodeSoftware[], fix: string): readonly RuleFinding[] {
  const groups = [...Map.groupBy(all, versionText)];
  if (groups.length < 2) return [];
  const evidence = groups.map(([version, nodes]) => `${version}: ${fewNames(nodes.map(({name}) => name))}`);
  const title = 'the nodes run different versions of PostgreSQL';
  return [{code: 'versions-differ', severity: 'info', node: null, title, evidence, remedy: fix}];
}

function oldImage(all: readonly NodeSoftware[], now: number, fix: string): readonly RuleFinding[] {
  const old = all.filter(({installedAt = now}) => now - installedAt > oldImageMs);
  if (old.length === 0) return [];
  const oldest = Math.min(...old.map(({installedAt = now}) => installedAt));
  return [
    {
      code: 'old-image',
      severity: 'info',
      node: null,
      title: `the image of ${fewNames(old.map(({name}) => name))} is ${Math.floor((now - oldest) / (30.5 * dayMs))} months old`,
      evidence: [`its packages were installed on ${new Date(oldest).toISOString().slice(0, 10)}`],
      remedy: fix,
    },
  ];
}

function lastMonths(all: readonly NodeSoftware[], now: number): readonly RuleFinding[] {
  if (all.length === 0) return [];
  const major = Math.floor(Math.min(...all.map(({version}) => version)) / 10_000);
  const {at, words} = endOfSupport(major);
  if (at - now > 183 * dayMs) return [];
  return [
    {
      code: 'support-ends',
      severity: 'info',
      node: null,
      title:
        at > now
          ? `PostgreSQL ${major} gets its last fix in ${words}`
          : `PostgreSQL ${major} has had no fix since ${words}`,
      evidence: ['a major version is supported for five years'],
      remedy: advice`Plan the move to a newer major version: ${pgafCommand('explain', 'support-ends')}`,
    },
  ];
}
