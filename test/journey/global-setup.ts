import type {TestProject} from 'vitest/node';
import {openLab, raiseLab} from '../lab/lab.ts';

/** Starts the empty VMs of the journey. PGAF_TEST_LAB names a running lab of the same shape instead, which keeps its cluster for the next run. */
export default async function setup(project: TestProject): Promise<(() => Promise<void>) | undefined> {
  const standing = process.env.PGAF_TEST_LAB;
  if (standing !== undefined) {
    project.provide('labs', [openLab(standing).name]);
    return undefined;
  }
  const name = `journey-${process.pid}`;
  const lab = await raiseLab({
    name,
    shape: process.env.PGAF_JOURNEY === 'systemd' ? 'systemd' : 'ubuntu',
    ...(process.env.PGAF_JOURNEY === 'newest' && {suite: 'trixie'}),
    owner: process.pid,
    say: line => console.error(`lab ${name}: ${line}`),
  });
  project.provide('labs', [name]);
  return lab.down;
}
