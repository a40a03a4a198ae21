import {existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {z} from 'zod';
import {labDirectory} from './places.ts';

/** The shapes that a lab's cluster can have, see shape.ts. */
export const shapeNames = ['three', 'two', 'foreign', 'bridge', 'ubuntu', 'systemd'] as const;

/** The releases of Debian from which a lab's machines and containers can come, see suite.ts. */
export const suiteNames = ['bookworm', 'trixie', 'forky'] as const;

const schema = z.object({
  name: z.string(),
  /** N of 10.77.N.0/24. */
  networkNumber: z.number(),
  fast: z.boolean(),
  shape: z.enum(shapeNames).default('three'),
  /** Machines with Docker and the image, and no cluster on them. */
  bare: z.boolean().default(false),
  machines: z.number().int().min(1).max(4).default(3),
  suite: z.enum(suiteNames).default('bookworm'),
  /** The machines run Debian testing, with the containerd image store and the newest Compose. Only for the shape ubuntu. */
  newestDocker: z.boolean().default(false),
  image: z.object({data: z.string(), storageDriver: z.enum(['overlay2', 'vfs'])}),
  /** The root file system of its machines, where that is not this machine's own. */
  root: z.string().optional(),
  /** The path of Compose 2, if the machines get it in addition to their own Compose. */
  compose: z.string().optional(),
  /** The number of each machine that was replaced, and so has another address. */
  replaced: z.array(z.number()).optional(),
});

export type ShapeName = (typeof shapeNames)[number];
export type SuiteName = (typeof suiteNames)[number];

/** The settings that a lab was started with. They are stored in its folder, because its machines boot from them again later. */
export type LabPlan = z.infer<typeof schema>;

/** The numbers of a lab's machines. */
export function machinesOf({machines}: Pick<LabPlan, 'machines'>): readonly number[] {
  return Array.from({length: machines}, (_, index) => index + 1);
}

/** Returns the plan of a lab; undefined if the lab does not exist. */
export function readPlan(name: string): LabPlan | undefined {
  const file = planFile(name);
  return existsSync(file) ? schema.parse(JSON.parse(readFileSync(file, 'utf8'))) : undefined;
}

/** Stores the plan in the lab's folder. */
export function writePlan(plan: LabPlan): void {
  mkdirSync(labDirectory(plan.name), {recursive: true});
  writeFileSync(planFile(plan.name), `${JSON.stringify(plan, undefined, 2)}\n`);
}

function planFile(name: string): string {
  return join(labDirectory(name), 'plan.json');
}
