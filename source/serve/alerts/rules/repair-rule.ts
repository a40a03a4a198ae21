import {current} from '../../../cluster/sample.ts';
import type {AlertInput, RuleResult} from '../alert-input.ts';
import type {AlertMemory} from '../memory.ts';
import {verdictLine} from '../wording.ts';

/** What each repair of source/programs/start-script/repairs.sh does. Start scripts before revision 8 also have `forked-winner`. */
const acts: ReadonlyMap<string, string> = new Map([
  ['orphan-session', 'killed a process of PostgreSQL that had outlived its postmaster'],
  ['hung-keeper', 'restarted, because its pg_autoctl hung'],
  ['shifted-priority', 'restored a candidate priority that a switchover had changed'],
  ['missed-rewind', 'set its node back to demoted, so that pg_rewind runs'],
  ['isolated-primary', 'closed its connections and its port, because it reaches no other VM'],
]);

/** These are usual after a start, or part of a failover that has its own alert. Unless one fails, only the timeline has it. */
const routine: readonly string[] = [
  'stale-timeline',
  'old-restartpoint',
  'recovery-target',
  'standby-signal',
  'orphan-check',
  'lagging-standbys',
  'unreplayed-wal',
  'kept-commits',
  'slot-limit',
  'lost-wal',
  'lost-slot',
  'guard',
  'expired-lease',
];

/** A repair that repeats causes one alert in this time. */
const againMs = 3_600_000;

/** Reports what the containers have repaired without a confirmation, and each repair that has failed. */
export function repairRule(memory: AlertMemory, {assessed}: AlertInput): RuleResult | undefined {
  const repairs = assessed.snapshot.hosts
    .flatMap(({node, nodeDisk, monitor, monitorDisk}) => [
      {server: node, disk: nodeDisk},
      {server: monitor, disk: monitorDisk},
    ])
    .flatMap(({server, disk}) =>
      (current(disk)?.repairs ?? []).map(repair => ({
        ...repair,
        isRoutine: routine.includes(repair.code) && !repair.hasFailed,
        title: `automatic repair ${repair.code}${repair.hasFailed ? ' failed' : ''} on ${server?.container}`,
      })),
    );
  const untold = repairs.filter(({title, at}) => at - (memory.repairs?.[title] ?? 0) >= againMs);
  const next = untold.find(({isRoutine}) => !isRoutine);
  if (next === undefined) return undefined;
  const {title, at, code, hasFailed} = next;
  const act = acts.get(code) ?? 'repaired a fault of pg_auto_failover';
  return {
    memory: {...memory, repairs: {...memory.repairs, [title]: at}},
    draft: {
      thread: `${title.replaceAll(' ', '-')}-${at}`,
      kind: 'repair',
      urgency: hasFailed ? 'normal' : 'quiet',
      isOpen: false,
      title,
      lines: [
        hasFailed ? 'What to do: type `pgaf triage --details`. Its timeline has the error.' : `The container ${act}.`,
        verdictLine(assessed),
      ],
    },
  };
}
