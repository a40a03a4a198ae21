import {fewNames} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import {formatUpgrade, hostsLeftBehind, runningUpgrade, upgradeFix} from '../analysis/upgrade.ts';
import type {RuleFinding} from '../assessment.ts';

/** Reports an upgrade that has not ended, or else the hosts that have missed its end. */
export function upgradeFindings(
  {snapshot, nodeOn}: Evidence,
  situations: readonly GroupSituation[],
): readonly RuleFinding[] {
  const note = runningUpgrade(snapshot);
  if (note !== undefined) {
    const mayWrite = situations.some(({group}) => group.nodes.some(({proof}) => proof.writable !== false));
    return [
      {
        code: 'upgrade-under-way',
        severity: mayWrite ? 'warning' : 'critical',
        node: null,
        title: `${formatUpgrade(note)} runs now, or was interrupted`,
        evidence: [`the hosts have noted its phase: ${note.phase}`],
        remedy: upgradeFix,
      },
    ];
  }
  const behind = hostsLeftBehind(snapshot);
  const first = snapshot.hosts.find(({name}) => behind.includes(name));
  if (first === undefined) return [];
  return [
    {
      code: 'upgrade-under-way',
      kind: 'left-by-upgrade',
      severity: 'warning',
      node: nodeOn(first)?.name ?? null,
      hosts: behind,
      title: `${fewNames(behind)} has missed the end of an upgrade`,
      evidence: ['its note of the upgrade is older than that of the other hosts'],
      remedy: 'Type `pgaf upgrade`: it brings that host in, and writes continue',
    },
  ];
}
