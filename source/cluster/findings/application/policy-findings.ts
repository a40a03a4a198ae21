import {fewNames} from '../../../text/words.ts';
import type {Evidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {sqlOn} from '../../application/node-clients.ts';
import type {RuleFinding} from '../../assessment.ts';
import type {ExplainedCode} from '../../codes/explained-code.ts';
import {advice, asConditional} from '../../fixes/fix.ts';
import {formatSqlExample} from '../../fixes/psql-command.ts';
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

export const policyCodes = [
  {
    code: 'policies-bypassed',
    topic: 'application',
    symptoms: ['unsafeSetting'],
    name: "the application's role bypasses row security",
    meaning:
      "A table has policies, but its owner is the database's owner, and no other role may write to it. Policies do not limit an owner. A restore with --no-owner and --no-acl has this result, and also opens revoked functions to every role.",
    effect: 'Writes work. The application reads and changes every row, such as those of other tenants.',
    whatToDo: [
      `Apply the policies to the owner: ${formatSqlExample('alter table "TABLE" force row level security')}`,
      'A policy that names another role then gives the application no rows: add its role with ALTER POLICY first',
      'Revoke the SECURITY DEFINER functions from PUBLIC again',
    ],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../../codes/finding-code.ts' {
  interface FindingCodes {
    policy: typeof policyCodes;
  }
}
