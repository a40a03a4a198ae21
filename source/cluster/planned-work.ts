/**
 * The names under which work on the whole cluster is announced in the lock on the monitor. Other work is announced by its title. These names are a
 * protocol between versions of pgaf, so they never change with the wording of a screen.
 */
export const lockNames = {
  coldStop: 'Cold stop',
  coldStart: 'Cold start',
  restore: 'Restore of a backup',
  teardown: (cluster: string) => `Teardown of ${cluster}`,
} as const;

/** The name of an imported database until it is complete. */
export const importStagingName = 'pgaf_import';

/** What a piece of planned work does to the whole cluster. Undefined for work during which the cluster should stay up. */
export function effectOf(work: string | undefined): 'stops' | 'starts' | 'restores' | undefined {
  if (work === lockNames.restore) return 'restores';
  if (work === lockNames.coldStart) return 'starts';
  return work === lockNames.coldStop || work?.startsWith(lockNames.teardown('')) === true ? 'stops' : undefined;
}
