/** A major version of PostgreSQL gets its last fix on the second Thursday of November, five years after its release. */
export function endOfSupport(major: number): {at: number; words: string} {
  const year = 2012 + major;
  const firstThursday = 1 + ((11 - new Date(Date.UTC(year, 10, 1)).getUTCDay()) % 7);
  return {at: Date.UTC(year, 10, firstThursday + 7), words: `November ${year}`};
}
