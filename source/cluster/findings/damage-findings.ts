import {duration} from '../../text/duration.ts';
import {fewNames} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {RuleFinding} from '../assessment.ts';
import {damageFix} from '../fixes/damage-fixes.ts';
import {advice, asConditional, fixAction} from '../fixes/fix.ts';
import {latest} from '../sample.ts';

/** Reports damaged files, and a cluster that would not notice them. */
export function damageFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  return [...situations.flatMap(damagedNodes), ...missingChecksums(evidence)];
}

function damagedNodes({group}: GroupSituation): readonly RuleFinding[] {
  return [...group.nodes, ...group.strangers].flatMap((node): readonly RuleFinding[] => {
    const {name, damage} = node;
    if (damage === undefined) return [];
    return [
      {
        code: 'damaged-node',
        severity: 'warning',
        node: name,
        title: `the files of ${name} are damaged`,
        evidence: [`${duration(damage.agoSeconds)} ago: ${damage.reason}`],
        remedy: damageFix(node, group),
      },
    ];
  });
}

function missingChecksums({nodes}: Evidence): readonly RuleFinding[] {
  const namesWith = (hasChecksums: boolean) =>
    nodes.flatMap(({name, host}) => (latest(host?.nodeSetup)?.value.hasChecksums === hasChecksums ? name : []));
  const [off, on] = [namesWith(false), namesWith(true)];
  if (off.length === 0) return [];
  const isMixed = on.length > 0;
  return [
    {
      code: 'no-checksums',
      severity: isMixed ? 'warning' : 'info',
      node: null,
      title: isMixed
        ? `data checksums are on for ${fewNames(on)}, and off for ${fewNames(off)}`
        : 'data checksums are off',
      evidence: [
        isMixed
          ? 'after a failover, pg_rewind would make the node without them unreadable'
          : 'if a disk changes a value, neither a query nor a backup notices it',
      ],
      remedy: advice`At a quiet time, turn them on: ${asConditional(fixAction('rolling-restart', undefined, {options: ['checksums']}))}`,
    },
  ];
}
