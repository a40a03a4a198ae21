import type {Evidence} from '../../analysis/evidence.ts';
import {guardDefect} from '../../analysis/monitor/guard-state.ts';
import type {RuleFinding} from '../../assessment.ts';
import type {ExplainedCode} from '../../codes/explained-code.ts';
import {advice, fixAction} from '../../fixes/fix.ts';
import {formatPsqlExample} from '../../fixes/psql-command.ts';
import {isCreatedByPgaf} from '../../readings/containers/start-script-revision.ts';
import {latest} from '../../sample.ts';

/** The statement that removes the election guard from the monitor's database. */
export const removeGuardStatement = 'drop schema pgaf cascade';

const titles = {
  missing: 'the monitor has no election guard',
  disabled: "the monitor's election guard is disabled",
  outdated: "the monitor's election guard is outdated",
};

/** Reports a monitor whose decisions nothing checks. The fix depends on who has created it, so the finding waits for Docker's answer. */
export function guardFindings({monitor, snapshot}: Evidence): readonly RuleFinding[] {
  // A bootstrap installs the guard after the nodes have registered.
  const defect = monitor?.current === true && monitor.reading.nodes.length > 1 && guardDefect(monitor.reading);
  const host = snapshot.hosts.find(each => each.monitor !== undefined);
  const container = latest(host?.containers)?.value.find(({name}) => name === host?.monitor?.container);
  if (!defect || container === undefined) return [];
  return [
    {
      code: 'no-election-guard',
      severity: 'info',
      node: null,
      title: titles[defect],
      evidence: ['in rare cases, a failover or switchover can lose acknowledged commits'],
      remedy: advice`Install it; nothing restarts: ${fixAction(isCreatedByPgaf(container) ? 'apply' : 'install-guard')}`,
    },
  ];
}

export const guardCodes = [
  {
    code: 'no-election-guard',
    topic: 'elections',
    symptoms: ['nextFailure'],
    name: 'the election guard is missing, disabled or outdated',
    meaning:
      'If failures overlap, the monitor of pg_auto_failover 2.0 to 2.2 can promote two nodes, or one that lacks commits. The election guard is a trigger in its database that refuses such a decision.',
    effect: 'Writes and failovers work. In rare cases, a failover or switchover can lose acknowledged commits.',
    whatToDo: [
      'If pgaf has created the cluster: `pgaf apply`. Nothing restarts',
      'On any other cluster: `pgaf install-guard`. It first says what it creates',
      `To remove it from such a cluster, on the monitor's host: ${formatPsqlExample('MONITOR psql -d pg_auto_failover', removeGuardStatement)}`,
    ],
  },
] as const satisfies readonly ExplainedCode[];

declare module '../../codes/finding-code.ts' {
  interface FindingCodes {
    guard: typeof guardCodes;
  }
}
