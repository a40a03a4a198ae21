/** The name of a restore in the lock on the monitor. An action has its title there. */
export const restoreWork = 'Restore of a backup';

/** What a piece of planned work does to the whole cluster. Undefined for work during which the cluster should stay up. */
export function effectOf(work: string | undefined): 'stops' | 'starts' | 'restores' | undefined {
  if (work === restoreWork) return 'restores';
  if (work === 'Cold start') return 'starts';
  return work === 'Cold stop' || work?.startsWith('Teardown of ') === true ? 'stops' : undefined;
}
