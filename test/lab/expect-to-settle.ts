import type {Lab} from './lab.ts';

/** Undoes the faults, and fails unless the cluster settles without help. It is then rebuilt, so that the next tests do not fail too. */
export async function expectToSettle(lab: Lab): Promise<void> {
  try {
    await lab.restore();
  } catch (error) {
    await lab.rebuild().catch(console.error);
    throw error;
  }
}
