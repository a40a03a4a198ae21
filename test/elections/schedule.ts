import {actionNames} from './actions.ts';
import {dice} from './dice.ts';
import type {presets} from './model/world.ts';
import type {FaultName, ScheduleStep, StepTarget} from './steps.ts';

/** A step waits for `changes` new states on the monitor, if these come soon, and then for `delay` seconds. So it can hit any moment of an election. */
export type TimedStep = ScheduleStep & {changes: number; delay: number};

export type Schedule = {
  /** It decides the order of what happens at nearly the same time. */
  seed: number;
  preset: keyof typeof presets;
  priorities: readonly number[];
  steps: readonly TimedStep[];
};

const priorities = [
  [50, 50],
  [50, 50, 10],
  [50, 50, 10],
  [50, 50, 10],
  [50, 50, 50],
  [50, 50, 10, 50],
];

/** These make the standbys unequal, these start an election, and any step may then disturb it. */
const handicaps: readonly FaultName[] = [
  'slow link',
  'slow link',
  'held replay',
  'import',
  'cut from',
  'slow start',
  'failing health checks',
];
const causes: readonly ScheduleStep['kind'][] = [
  ...([
    'power cut',
    'power cut',
    'isolation',
    'partition',
    'switchover',
    'switchover',
    'promote',
    'maintenance on',
  ] as const),
  ...(['cut from', 'late report', 'crash', 'power cut of all'] as const),
];
const disturbances: readonly FaultName[] = [
  ...(['power cut', 'power cut', 'crash', 'crash', 'cut from', 'cut from', 'isolation', 'partition'] as const),
  ...([
    'failing health checks',
    'failed health check',
    'lost report',
    'lost reply',
    'late report',
    'late report',
  ] as const),
  ...(['slow link', 'held replay', 'slow start', 'very slow start', 'import', 'stopped monitor'] as const),
];

/** These take the primary's links away one after the other, and disturb its lease. */
const leaseFaults: readonly FaultName[] = [
  ...(['cut both ways', 'cut both ways', 'cut both ways', 'cut from', 'isolation', 'isolation', 'slow link'] as const),
  ...(['paused VM', 'starved lease', 'dead lease', 'stopped monitor', 'late report', 'lost reply', 'crash'] as const),
];

/** With a lease, every second schedule begins with faults of the lease. */
export function scheduleOf(seed: number, hasLease: boolean): Schedule {
  const {between, pick} = dice(seed);
  const chosen = pick(priorities);
  const preset = between(0, 3) === 0 ? 'standard' : 'quick';
  const scale = preset === 'quick' ? 1 : 3;
  const anyNode = () => between(1, chosen.length);
  const step = (kind: ScheduleStep['kind'], target: StepTarget, changes: number, delay: number): TimedStep => ({
    kind,
    target,
    other: between(0, chosen.length),
    changes,
    delay,
    seconds: pick([0.5, 2, 5, between(7, 14) * scale, between(7, 14) * scale, 20 * scale, 40 * scale]),
  });
  const times = <Item>(most: number, make: () => Item) => Array.from({length: between(0, most)}, make);
  const disturbance = () =>
    step(
      between(0, 5) === 0 ? pick(actionNames) : pick(disturbances),
      pick([anyNode(), anyNode(), 'primary', 'winner', 'last changed']),
      pick([0, 1, 1, 2, 3, between(1, 16)]),
      pick([0, 0, 0, between(1, 15) / 10, between(1, 100) / 10]),
    );
  const round = () => [
    ...times(1, () => step(pick(actionNames), anyNode(), 0, between(0, 8))).filter(() => between(0, 1) === 0),
    ...times(3, () => ({...step(pick(handicaps), anyNode(), 0, between(0, 2)), seconds: between(2, 24) * scale})),
    step(pick(causes), pick(['primary', 'primary', 'primary', anyNode()]), pick([0, 0, 0, 1, 2]), between(0, 40) / 10),
    ...times(4, disturbance),
  ];
  const steps = [...round(), ...times(1, round).flat()];
  const loss = between(0, 5) === 0 ? [{...disturbance(), kind: 'loss for good' as const}] : [];
  const leaseStep = (): TimedStep => {
    const kind = pick(leaseFaults);
    const isLink = kind === 'slow link' || (kind === 'cut from' && between(0, 1) === 0);
    return {
      ...step(kind, isLink ? anyNode() : 1, 0, between(0, 50) / 10),
      seconds: pick([between(1, 90) / 10, 30, 30]),
    };
  };
  const first = hasLease && seed % 2 === 0 ? [leaseStep(), leaseStep(), ...times(4, leaseStep)] : [];
  return {seed, preset, priorities: chosen, steps: [...first, ...steps, ...loss]};
}

/** Removes and simplifies steps for as long as the schedule fails. */
export async function shrink(schedule: Schedule, fails: (smaller: Schedule) => Promise<boolean>): Promise<Schedule> {
  const {steps} = schedule;
  const candidates = steps.flatMap((step, index) => {
    const next = steps[index + 1];
    const merged = next && {...next, changes: step.changes + next.changes, delay: step.delay + next.delay};
    return [steps.toSpliced(index, 1), ...(merged ? [steps.toSpliced(index, 2, merged)] : [])];
  });
  for (const shorter of candidates)
    if (await fails({...schedule, steps: shorter})) return shrink({...schedule, steps: shorter}, fails);
  return schedule;
}
