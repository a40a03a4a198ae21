import type {BackupEntry, LocalBackups} from './backup-readings.ts';

/** The place of the backups that this pgaf stores itself. Every other place is the name of a host. */
export const thisMachine = 'this machine';

/**
 * Groups the copies of each backup, the newest backup first. In each group, the copy that knows of the latest test restore comes first, because the other
 * copies learn of it later.
 */
export function groupCopies<Copy>(
  copies: readonly Copy[],
  entryOf: (copy: Copy) => Pick<BackupEntry, 'name' | 'takenAt' | 'testRestore'>,
): readonly (readonly Copy[])[] {
  const sorted = copies
    .map(copy => ({copy, ...entryOf(copy)}))
    .toSorted((one, other) => other.takenAt - one.takenAt || (other.testRestore?.at ?? 0) - (one.testRestore?.at ?? 0));
  return [...Map.groupBy(sorted, ({name}) => name).values()].map(group => group.map(({copy}) => copy));
}

/** One entry for each backup, with every place that has a copy of it. */
export function mergeLists(lists: readonly {place: string; entries: readonly BackupEntry[]}[]): readonly BackupEntry[] {
  const copies = lists.flatMap(({place, entries}) => entries.map(entry => ({place, entry})));
  return groupCopies(copies, ({entry}) => entry).flatMap(group =>
    group.slice(0, 1).map(({entry}) => ({
      ...entry,
      ...(group.some(each => each.entry.isFetched) && {isFetched: true}),
      places: group.map(({place}) => place).sort(),
    })),
  );
}

/** Whether a backup has the application's data, and has not failed its test restore. */
export function isRestorable({isEmpty, testRestore}: BackupEntry): boolean {
  return !isEmpty && testRestore?.result !== 'failed';
}

/** What findings and metrics need to know of a list of backups that begins with the newest. */
export function summarizeBackups(list: readonly BackupEntry[]): LocalBackups {
  const checked = list.find(({isChecked, isEmpty}) => isChecked && !isEmpty);
  const [tried] = list.flatMap(({takenAt, testRestore}) =>
    testRestore?.result === 'passed' ? {takenAt, at: testRestore.at, seconds: testRestore.seconds} : [],
  );
  const lastTested = list.find(({testRestore}) => testRestore !== undefined);
  const starts = list
    .filter(({testRestore}) => testRestore?.result !== 'failed')
    .map(({endedAt, position, systemIdentifier}) => ({at: endedAt, position, systemIdentifier}));
  // If the backup from another node has failed too, the damage may be in every copy.
  const damaged = list[0]?.testRestore?.result === 'failed' ? undefined : list[0]?.damaged;
  return {
    list,
    starts,
    ...(damaged && {damaged}),
    ...(checked && {checkedAt: checked.takenAt}),
    ...(tried && {tried}),
    ...(lastTested?.testRestore?.result === 'failed' && {
      failed: {name: lastTested.name, reason: lastTested.testRestore.reason},
    }),
  };
}

/** Where a backup is: `this machine, 3 VMs`. */
export function formatPlaces(places: readonly string[]): string {
  const hosts = places.filter(place => place !== thisMachine);
  return [
    ...(hosts.length < places.length ? [thisMachine] : []),
    ...(hosts.length > 1 ? [`${hosts.length} VMs`] : hosts),
  ].join(', ');
}
