import type {Action, ActionKind, Check, Situation, StepTools} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {check, warning} from '../../actions/checks/check.ts';
import {byExitStatus} from '../../actions/run/by-exit-status.ts';
import {current} from '../../cluster/sample.ts';
import {good, type Outcome} from '../../outcome/outcome.ts';
import {size} from '../../text/size.ts';
import {fewNames} from '../../text/words.ts';
import {primaryStep, type StartCommand} from './primary-step.ts';
import type {ReturnPlan} from './return-plan.ts';
import {leftLines, leftStatements, meaningLines, oldName} from './return-words.ts';

type Order = {database: string; before: string; plan: ReturnPlan};

/** The action that brings tables back. `work` returns the message for its end. */
export function undoAction(
  {database, before, plan}: Order,
  work: (tools: StepTools, start: StartCommand) => Promise<Outcome<string>>,
): Action {
  let message = '';
  const names = fewNames(plan.tables.map(oldName));
  const kind: ActionKind = {
    id: 'undo',
    usage: 'undo',
    title: 'Undo',
    help: 'bring back what a DROP or a DELETE destroyed',
    tier: 'reversible',
    of: () => action,
  };
  const action: Action = {
    kind,
    request: {value: `${database}: ${names}, before ${before}`},
    title: `Undo in ${database}`,
    tier: 'reversible',
    available: mayChange,
    preflight: situation => checksOf(situation, plan),
    plan: situation => ({
      meaning: [...meaningLines(plan), ...leftLines(plan)],
      steps: [
        primaryStep(situation, {title: `bring back ${names} in one transaction`, database}, async (tools, start) => {
          const ended = await work(tools, start);
          if (!ended.ok) return ended;
          message = [ended.value, ...leftStatements(plan)].join('\n');
          return good(undefined);
        }),
      ],
      confirmation: situation.snapshot.cluster.name,
      usualSeconds: 10,
      budgetSeconds: Number.POSITIVE_INFINITY,
      isStepwise: true,
    }),
    verify(_before, _now, steps) {
      const progress = byExitStatus(steps);
      return progress.state === 'done' ? {...progress, message} : progress;
    },
    identity: () => '',
  };
  return action;
}

function checksOf(situation: Situation, plan: ReturnPlan): readonly Check[] {
  const {writable, summary} = situation.assessment.verdict;
  const returning = plan.tables.filter(({way}) => way !== 'not at all');
  const taken = fewNames(plan.taken.slice(0, 1));
  return [
    check('writable', writable !== false, 'the primary accepts writes', summary, {
      fault: `nobody can write: ${summary}`,
    }),
    {
      ...check('logged', returning.length > 0, 'the WAL has the rows', '', {
        fault: 'no backup and no WAL has the rows of an unlogged table',
      }),
      absolute: true,
    },
    {
      ...check('name-free', taken === '', 'the names are free', taken, {
        fault: `${taken} exists already`,
        remedy: 'an earlier undo may have created it: use it, or drop it first',
      }),
      absolute: true,
    },
    // Each node stores the tables and their WAL. Missing rows pass through a temporary table.
    roomCheck(
      situation,
      returning.reduce((sum, {table, way}) => sum + table.bytes * (way === 'missing rows' ? 3 : 2), 0),
    ),
  ];
}

/** A twentieth of each disk must stay free. */
function roomCheck({snapshot}: Situation, bytes: number): Check {
  const hosts = snapshot.hosts.filter(({node}) => node !== undefined);
  const disks = hosts.flatMap(({name, nodeDisk}) =>
    (current(nodeDisk)?.filesystems ?? []).map(disk => ({name, ...disk})),
  );
  const title = 'every node has room';
  const short = disks.find(({freeBytes, totalBytes}) => freeBytes - bytes < totalBytes / 20);
  if (short !== undefined) {
    const fault = `${short.name} has ${size(short.freeBytes)} free, and the undo writes up to ${size(bytes)} there`;
    return {...check('room', false, title, fault, {fault, remedy: 'free some space first'}), absolute: true};
  }
  const unknown = hosts.filter(({name}) => !disks.some(disk => disk.name === name)).map(({name}) => name);
  return warning('room', unknown.length === 0, title, `it writes up to ${size(bytes)}`, {
    fault: `pgaf cannot see whether ${fewNames(unknown)} has room for ${size(bytes)}`,
  });
}
