import {readFileSync} from 'node:fs';
import {z} from 'zod';
import {type Dice, diceOf} from '../dice.ts';

/** The faults that lead to a failover if they hit the primary. */
const nodeFaults = [
  'power cut',
  'cut host',
  'cut from the other hosts',
  'kill PostgreSQL',
  'stop PostgreSQL',
  'freeze PostgreSQL',
  'kill pg_autoctl',
] as const;
const otherFaults = [
  'cut link',
  'freeze pg_autoctl',
  'kill router',
  'freeze router',
  'kill watcher',
  'freeze watcher',
  'fill disk',
  'slow link',
  'report',
  'end faults',
] as const;
const pgafFaults = ['kill pgaf', 'cut SSH'] as const;
const usualActions = [
  'switchover',
  'promote',
  'maintenance',
  'restart',
  'container restart',
  'rolling restart',
  'apply',
  'backup',
  'undo',
] as const;

const faultKinds = z.enum([
  ...nodeFaults,
  ...otherFaults,
  ...pgafFaults,
  'stop with most WAL',
  'freeze pg_rewind',
  'power cut before promotion',
  'stall monitor',
  'bulk write',
  'damaged page',
  'read-only disk',
]);
const actionKinds = z.enum([...usualActions, 'update', 'upgrade']);

/** The roles are those at the beginning of the episode. `that node` is the one that has shown the state of the moment. */
const roles = z.enum(['primary', 'standby', 'other standby', 'monitor', 'that node']);
const states = z.enum(['draining', 'report_lsn', 'prepare_promotion', 'stop_replication', 'wait_primary', 'demoted']);

/** When a step comes: some seconds after the one before, when the monitor assigns a state, or at a line of progress of the latest action. */
const moment = z.union([z.object({seconds: z.number()}), z.object({state: states}), z.object({line: z.number()})]);
const step = z.object({kind: z.union([faultKinds, actionKinds]), role: roles, moment});
const shape = z.object({
  nodes: z.literal([2, 3]),
  failover: z.enum(['quick', 'standard']),
  postgres: z.literal([15, 17]),
});

/** The VM that is lost for good after an episode has settled. `fetching`: only the node beside the monitor has the newest WAL then. */
const loss = z.enum(['vm1', 'vm2', 'vm3', 'primary, fetching']);

/** The faults end `holdSeconds` after the last step. `slowStandby` is behind a slow link from the start, and again before the loss; the other one runs a report. */
const episodeSchema = z.object({
  name: z.string(),
  shape,
  steps: z.array(step),
  holdSeconds: z.number(),
  loss: loss.optional(),
  slowStandby: z.enum(['standby', 'other standby']).optional(),
});

export type FaultKind = z.infer<typeof faultKinds>;
export type SoakActionKind = z.infer<typeof actionKinds>;
export type VmLoss = z.infer<typeof loss>;
export type StepTrigger = z.infer<typeof moment>;
export type EpisodeStep = z.infer<typeof step>;
export type ClusterShape = z.infer<typeof shape>;
export type Episode = z.infer<typeof episodeSchema>;

/** The episode is the first paragraph of its file. In the file of a failure, the logs follow. */
export function readEpisode(file: string): Episode {
  return episodeSchema.parse(JSON.parse(readFileSync(file, 'utf8').split('\n\n')[0] ?? ''));
}

export function isAction(kind: EpisodeStep['kind']): kind is SoakActionKind {
  return actionKinds.safeParse(kind).success;
}

export function hasUpgrade({steps}: Episode): boolean {
  return steps.some(({kind}) => kind === 'upgrade');
}

export function hasDamage({steps}: Episode): boolean {
  return steps.some(({kind}) => kind === 'damaged page');
}

/** A new cluster takes minutes, so this many seeds in a row have the same shape. */
const seedsOfShape = 20;

const bulkWrite: EpisodeStep = {kind: 'bulk write', role: 'primary', moment: {seconds: 0}};

export function inventEpisode(seed: number): Episode {
  const {pick} = diceOf(-1 - Math.floor(seed / seedsOfShape));
  const shape: ClusterShape = {
    nodes: pick([3, 3, 2]),
    failover: pick(['quick', 'quick', 'standard']),
    postgres: pick([15, 15, 17]),
  };
  const dice = diceOf(seed);
  const steps: EpisodeStep[] = [];
  // These two change the cluster for good, so they come at the end of its life.
  if ((seed + 1) % seedsOfShape === 0)
    steps.push({
      kind: shape.postgres === 15 && dice.oneIn(2) ? 'upgrade' : 'update',
      role: 'primary',
      moment: {seconds: 0},
    });
  for (const count = 2 + dice.below(4); steps.length < count;) steps.push(inventStep(dice, shape, steps.at(-1)));
  // The standbys are far behind when the other steps come. The last seed of a cluster is odd, so no update shares the slow link.
  const [first, ...later] = steps;
  if (seed % 2 === 0 && first !== undefined)
    steps.splice(0, steps.length, bulkWrite, {...first, moment: {seconds: 4}}, ...later);
  const name = `seed-${seed}`;
  const holdSeconds = dice.pick([2, 5, 12, 25, shape.failover === 'quick' ? 25 : 65]);
  const loss = seed % 5 < 2 ? 'primary, fetching' : dice.pick<VmLoss>(['vm1', 'vm2', 'vm3']);
  const isOrdinary = !steps.some(({kind}) => kind === 'update' || kind === 'upgrade');
  const unequal = isOrdinary && seed % 2 === 1 && {slowStandby: dice.pick(['standby', 'other standby'] as const)};
  if (isOrdinary) steps.splice(0, steps.length, ...withBadDisks(dice, shape, steps));
  if (seed % 10 !== 7) return {name, shape, steps, holdSeconds, loss, ...unequal};
  // The stall has to outlast the minute after which a container takes its pg_autoctl for hung.
  return {
    name,
    shape,
    steps: [...steps, {kind: 'stall monitor', role: 'monitor', moment: {seconds: 3}}],
    holdSeconds: 100,
    loss,
  };
}

/** Some episodes begin with damaged pages, always leaving one node sound, and some end with a read-only disk. */
function withBadDisks(dice: Dice, {nodes}: ClusterShape, steps: readonly EpisodeStep[]): readonly EpisodeStep[] {
  const members = roles.options.slice(0, nodes);
  const sound = dice.pick(members);
  const damaged = dice.oneIn(5) ? members.filter(role => role !== sound).slice(0, 1 + dice.below(2)) : [];
  const readOnly = dice.oneIn(6) ? [dice.pick(members)] : [];
  return [
    ...damaged.map((role): EpisodeStep => ({kind: 'damaged page', role, moment: {seconds: 0}})),
    ...steps,
    ...readOnly.map((role): EpisodeStep => ({kind: 'read-only disk', role, moment: {seconds: dice.pick([0, 3, 9])}})),
  ];
}

function inventStep(dice: Dice, shape: ClusterShape, previous: EpisodeStep | undefined): EpisodeStep {
  const moment = previous === undefined ? {seconds: 0} : inventMoment(dice, shape, previous);
  const faults = [
    ...nodeFaults,
    ...nodeFaults,
    ...otherFaults,
    ...('line' in moment ? [...pgafFaults, ...pgafFaults, ...pgafFaults] : []),
  ];
  const kind = dice.oneIn(previous === undefined ? 2 : 4) ? dice.pick(usualActions) : dice.pick(faults);
  const role = dice.pick<EpisodeStep['role']>([
    'primary',
    'primary',
    'standby',
    'other standby',
    ...(isAction(kind) && kind !== 'container restart' ? [] : (['monitor'] as const)),
    ...('state' in moment ? (['that node', 'that node'] as const) : []),
  ]);
  return {kind, role: kind === 'promote' ? 'standby' : role, moment};
}

function inventMoment(dice: Dice, {nodes}: ClusterShape, {kind, role}: EpisodeStep): StepTrigger {
  const movesPrimary =
    ['switchover', 'promote'].includes(kind) || (role === 'primary' && [...nodeFaults, 'maintenance'].includes(kind));
  if (movesPrimary && !dice.oneIn(3))
    return {state: dice.pick(states.options.filter(state => nodes === 3 || state !== 'report_lsn'))};
  if (isAction(kind) && !dice.oneIn(4)) return {line: 1 + dice.below(kind === 'update' || kind === 'upgrade' ? 25 : 4)};
  return {seconds: dice.pick([0, 1, 3, 6, 9, 15])};
}

export function describeStep({kind, role, moment}: EpisodeStep): string {
  if ('seconds' in moment) return `${kind} (${role}) after ${moment.seconds} s`;
  return `${kind} (${role}) at ${'state' in moment ? moment.state : `line ${moment.line}`}`;
}

/** Leaves out one step after the other, as long as the episode still fails. */
export async function shrink(episode: Episode, fails: (shorter: Episode) => Promise<boolean>): Promise<Episode> {
  for (const index of episode.steps.keys()) {
    const shorter = {...episode, steps: episode.steps.toSpliced(index, 1)};
    if (shorter.steps.length > 0 && (await fails(shorter))) return shrink(shorter, fails);
  }
  return episode;
}
