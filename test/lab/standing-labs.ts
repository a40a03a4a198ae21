import type {TestProject} from 'vitest/node';
import {openLab} from './lab.ts';

/** Provides the labs of PGAF_TEST_LAB to test files that would start their own lab. They use one of these instead if the shape fits. */
export default function setup(project: TestProject): void {
  const standing = (process.env.PGAF_TEST_LAB ?? '').split(',').filter(name => name !== '');
  project.provide(
    'labs',
    standing.map(name => openLab(name).name),
  );
}
