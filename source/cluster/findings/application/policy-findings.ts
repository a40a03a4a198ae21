import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {sqlOn} from '../../application/node-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import {advice, asConditional} from '../../fixes/fix.ts';
import {current} from '../../sample.ts';

/** Reports row security policies that limit nobody, because the application owns their tables. */
export function policyFindings(_: Evidence, {group: {primary, nodes}}: GroupSituation): readonly RuleFinding[] {
  const [reader, ...others] = nodes.flatMap(({name, host}) => {
    const tables = current(host?.nodeSetup)?.bypassedPolicies;
    return tables === undefined ? [] : {name, tables};
  });
  if (primary === undefined || reader === undefined) return [];
  const byDatabase = Map.groupBy(
    [reader, ...others].flatMap(({tables}) => tables),
    ({database}) => database,
  );
  return [...byDatabase].map(([database, found]) => {
    const tables = [...new Set(found.map(({table}) => table))];
    const statements = tables.map(table => `alter table ${table} force row level security`);
    const forcing = sqlOn(primary, statements, database);
    return {
      code: 'policies-bypassed',
      severity: 'warning',
      node: primary.name,
      title: `${found[0]?.owner} bypasses the row security of ${fewNames(tables)} in ${database}`,
      evidence: [`${reader.name} itself: that role owns the tables, and no other role may write to them`],
      remedy: advice`If the application relies on their policies, apply them to the owner too: ${asConditional(forcing)}`,
    };
  });
}
