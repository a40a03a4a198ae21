import type {NodeEvidence} from '../../analysis/evidence.ts';
import {formatLoggedMessage, type NodeClients, recentMessages, sqlOn} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional, type Fix} from '../../fixes/fix.ts';
import type {SequenceUsage} from '../../readings/postgres/sequence.ts';
import {current} from '../../sample.ts';
import {readAge} from '../../verdict/node-facts.ts';
import {formatTimeLeft} from './wraparound-findings.ts';

/** A sequence gets an info or a warning when less than this fraction of its numbers is left. */
const partLeft = {info: 0.25, warning: 0.1};
const soonSeconds = 30 * 86_400;
/** How long an error of a sequence stays a finding. pgaf cannot see at once that the sequence was repaired. */
const unprovenSeconds = 30;

/** Reports sequences that run out. pgaf reads them on the standbys, or on a primary without standbys. The primary's log shows failed inserts. */
export function sequenceFindings(
  served: NodeClients,
  nodes: readonly NodeEvidence[],
  now: number,
): readonly RuleFinding[] {
  const {node} = served;
  const [newest] = nodes
    .flatMap(({name, host, postgres}) => {
      const sample = host?.nodeSetup;
      const hasVisited =
        name === node.name
          ? postgres?.replication.length === 0 || current(sample)?.sequences !== undefined
          : postgres?.inRecovery === true;
      const reading = hasVisited ? current(sample) : undefined;
      return sample === undefined || reading === undefined
        ? []
        : [{name, at: reading.unvisited?.lastAt ?? sample.at, all: reading.sequences ?? []}];
    })
    .toSorted((one, other) => other.at - one.at);
  const failures = recentMessages(served, 'sequence', unprovenSeconds);
  const ofNextval = failures.find(({text}) => text.startsWith('nextval'));
  const found = (newest?.all ?? []).flatMap((sequence): readonly RuleFinding[] => {
    const {name, database, total, left, first} = sequence;
    const at = newest?.at ?? now;
    const seconds =
      first === undefined || first.left <= left ? undefined : ((at - first.at) / 1000) * (left / (first.left - left));
    const isSoon = left < total * partLeft.warning || (seconds !== undefined && seconds < soonSeconds);
    if (!isSoon && left >= total * partLeft.info) return [];
    const failure = left === 0 ? failures[0] : undefined;
    const used = `has used ${Math.floor(100 - (100 * left) / total)} % of its numbers${seconds === undefined ? '' : `, and runs out ${formatTimeLeft(seconds)}`}`;
    return [
      {
        code: 'sequence-runs-out',
        node: node.name,
        ...(failure === undefined ? {severity: isSoon ? 'warning' : 'info'} : obstructs('writes', 'partial')),
        title: `the sequence ${name} in the database ${database} ${left === 0 ? 'has run out: inserts that need it fail' : used}`,
        evidence: [
          `${newest?.name} itself${readAge((now - at) / 1000)}: ${left} of ${total} numbers are left`,
          ...(failure === undefined ? [] : [formatLoggedMessage(served, failure)]),
        ],
        remedy: widen(node, sequence),
      },
    ];
  });
  if (ofNextval === undefined || found.some(({obstacle}) => obstacle !== undefined)) return found;
  const title = 'a sequence has run out: inserts that need it fail';
  const fix = 'Change the sequence and its column to bigint. :explain sequence-runs-out shows how';
  return [
    {
      code: 'sequence-runs-out',
      node: node.name,
      ...obstructs('writes', 'partial'),
      title,
      evidence: [formatLoggedMessage(served, ofNextval)],
      remedy: fix,
    },
    ...found,
  ];
}

function widen(primary: NodeEvidence, {database, name, narrow}: SequenceUsage): Fix {
  const sequence = `alter sequence ${name} as bigint no minvalue no maxvalue`;
  if (narrow === undefined)
    return advice`If larger numbers do no harm, remove its limit, ${asConditional(sqlOn(primary, sequence, database))}`;
  const column = `alter table ${narrow.table} alter ${narrow.column} type bigint`;
  return advice`Change it to bigint. That rewrites the table ${narrow.table}, and nobody can use the table until it is done. When that is acceptable, ${asConditional(sqlOn(primary, [column, sequence], database))}`;
}
