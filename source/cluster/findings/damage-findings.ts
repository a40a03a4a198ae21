import {duration} from '../../text/duration.ts';
import {fewNames} from '../../text/words.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {GroupSituation} from '../analysis/situation.ts';
import type {RuleFinding} from '../assessment.ts';
import type {ExplainedCode} from '../codes/explained-code.ts';
import {damageFix} from '../fixes/damage-fixes.ts';
import {advice, asConditional, fixAction} from '../fixes/fix.ts';
import {formatSqlExample} from '../fixes/psql-command.ts';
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

export const damageCodes = [
  {
    code: 'damaged-node',
    topic: 'nodes',
    symptoms: ['nextFailure'],
    name: 'the files of a node are damaged',
    meaning:
      'A query, a backup or a copy has read a damaged page on this node, or pg_amcheck has found damage in a backup from it. Replication does not copy such damage. Backups and switchovers avoid the node, and no standby is copied from it. The finding ends with a reclone of the node.',
    effect:
      'Writes work. Statements that read the page fail on this node, and on the primary if this node is promoted.',
    whatToDo: [
      'For a standby: `:reclone NODE`',
      'For the primary, first move to a sound standby: `:switchover`',
      `If you have repaired the page, as by REINDEX, in its database on this node: ${formatSqlExample('select pg_stat_reset()', 'analyze')}`,
      'If it happens again, replace the VM or its disk',
    ],
    avoid: ['Do not set ignore_checksum_failure or zero_damaged_pages while another node has a sound copy'],
  },
  {
    code: 'no-checksums',
    topic: 'setup',
    symptoms: ['unsafeSetting'],
    name: 'the data has no checksums',
    meaning:
      'Without checksums, PostgreSQL returns a value that a disk has changed as if it were right. A test restore finds only damage to the structure of a table or an index.',
    effect:
      'Writes work. To turn checksums on, pg_checksums rewrites every page of one node after the other, each in maintenance. That takes about as long as a copy of the data, and has one switchover.',
    whatToDo: [
      'Take a backup: `pgaf backup`',
      'Turn them on: `:rolling-restart --checksums`',
      'With only one node: `:cold stop`, then on its host `docker run --rm --volumes-from CONTAINER --entrypoint pg_checksums IMAGE --enable`, then `:cold start`',
    ],
    avoid: [
      'Do not switch over while only some nodes have them. pg_rewind copies the setting without the checksums, and the rewound node cannot read its own pages',
    ],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../codes/finding-code.ts' {
  interface FindingCodes {
    damage: typeof damageCodes;
  }
}
