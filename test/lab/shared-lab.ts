import {afterAll, beforeAll, inject} from 'vitest';
import {type Lab, openLab, planOf, raiseLab} from './lab.ts';
import {leaseOf, takeLock} from './lock.ts';
import {removeLab} from './machines/remove.ts';
import type {ShapeName} from './plan.ts';
import {waitUntil} from './wait.ts';

/**
 * One of the labs that global-setup.ts has raised, for this test file alone: it has a process of its own, and one that ended may still be on its way out.
 * (The number that vitest gives its workers is not always theirs alone.) Each test leaves the lab at rest: `await lab.restore()`.
 */
export function sharedLab(): Promise<Lab> {
  leased ??= waitUntil(
    'one of the labs is free',
    60_000,
    () => inject('labs').find(name => planOf(name).shape === 'three' && takeLock(leaseOf(name))),
    50,
  );
  return leased.then(openLab);
}

/**
 * A lab of another shape for this test file alone, or for a `describe` in it: raised before its tests, removed after them, and by a watchdog when this
 * process ends earlier, as after ctrl-C. Where PGAF_TEST_LAB names a lab of that shape, that one is used and left standing. Failovers take seconds.
 */
export function labOfShape(shape: ShapeName): () => Lab {
  let lab: Lab | undefined;
  const name = `${shape}-${process.pid}`;
  beforeAll(async () => {
    const standing = inject('labs').find(each => planOf(each).shape === shape);
    lab = standing === undefined ? await raiseLab({name, shape, fast: true, owner: process.pid}) : openLab(standing);
  }, 1_200_000);
  afterAll(() => removeLab(name));
  return () => {
    if (lab === undefined) throw new Error('the lab is there in tests and hooks only');
    return lab;
  };
}

let leased: Promise<string> | undefined;

declare module 'vitest' {
  interface ProvidedContext {
    labs: string[];
  }
}
