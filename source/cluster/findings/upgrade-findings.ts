import {fewNames} from '../../text/words.ts';
import {hostsLeftBehind, upgradeUnderWay} from '../analysis/upgrade.ts';
import type {Assessment, Finding} from '../assessment.ts';
import type {ExplainedCode} from '../codes/explained-code.ts';
import type {Snapshot} from '../snapshot.ts';

const remedy =
  'If `pgaf upgrade` runs somewhere, wait for its end. Otherwise type `pgaf upgrade`: it continues, also without a lost VM';

/**
 * An upgrade stops, removes and holds containers on purpose, so the usual remedies would fail or do harm. While one is under way it is the only finding,
 * and the others are its evidence.
 */
export function withUpgrade(snapshot: Snapshot, assessment: Assessment): Assessment {
  const note = upgradeUnderWay(snapshot);
  if (note === undefined) return withHostsLeftBehind(snapshot, assessment);
  const {verdict, nodes, findings} = assessment;
  const {change: _change, countdown: _countdown, resumesInSeconds: _seconds, isCreated: _isCreated, ...rest} = verdict;
  const what = note.phase.endsWith('back') ? 'the way back of an upgrade' : 'an upgrade';
  const isStopped = verdict.writable === false;
  const finding: Finding = {
    code: 'upgrade-under-way',
    severity: isStopped ? 'critical' : 'warning',
    node: null,
    title: `${what} runs now, or was interrupted`,
    evidence: [
      `the hosts have noted its phase: ${note.phase}`,
      ...findings.flatMap(({severity, title}) => (severity === 'info' ? [] : title)).slice(0, 4),
    ],
    remedy,
  };
  return {
    ...assessment,
    verdict: {
      ...rest,
      level: isStopped ? 'down' : 'changing',
      summary: `${what} ${isStopped ? 'has stopped writes' : 'has not ended'}: wait, or continue it with \`pgaf upgrade\``,
    },
    nodes: nodes.map(node => ({...node, error: node.error && {...node.error, remedy}})),
    findings: [finding],
  };
}

/** The rest of the cluster is an ordinary one again, so only the findings about the nodes of these hosts give way. */
function withHostsLeftBehind(snapshot: Snapshot, assessment: Assessment): Assessment {
  const hosts = hostsLeftBehind(snapshot);
  if (hosts.length === 0) return assessment;
  const behind = assessment.nodes.flatMap(({name, host}) => (host !== null && hosts.includes(host) ? name : []));
  const others = assessment.findings.filter(({node}) => node === null || !behind.includes(node));
  const finding: Finding = {
    code: 'upgrade-under-way',
    severity: 'warning',
    node: behind[0] ?? null,
    title: `${fewNames(hosts)} has missed the end of an upgrade`,
    evidence: ['its note of the upgrade is older than that of the other hosts'],
    remedy: 'Type `pgaf upgrade`: it brings that host in, and writes continue',
  };
  const urgent = others.filter(({stops}) => stops !== undefined);
  return {...assessment, findings: [...urgent, finding, ...others.filter(each => !urgent.includes(each))]};
}

export const upgradeCodes = [
  {
    code: 'upgrade-under-way',
    topic: 'settings',
    symptoms: ['containerStopped'],
    name: 'an upgrade has not ended',
    meaning:
      'The hosts have the note of a `pgaf upgrade` that runs now, was interrupted, or has ended without one of them. It stops and removes containers on purpose.',
    effect: 'The first line says whether writes work. Until the upgrade has ended, pgaf refuses other actions.',
    whatToDo: [
      'If `pgaf upgrade` runs somewhere, wait for its end',
      'Otherwise type `pgaf upgrade`, on any machine with the configuration. It also continues without a lost VM',
    ],
    avoid: ['Do not start or create containers by hand. The first node that registers would become the primary'],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../codes/finding-code.ts' {
  interface FindingCodes {
    upgrade: typeof upgradeCodes;
  }
}
