/** The candidate that a mistyped word most likely meant, or undefined when none is near (more than a third of the letters differ). */
export function closestWord(word: string, candidates: readonly string[], mostEdits = word.length): string | undefined {
  const typed = word.toLowerCase();
  let best: {candidate: string; distance: number} | undefined;
  for (const candidate of candidates) {
    const distance = editDistance(typed, candidate.toLowerCase());
    if (best === undefined || distance < best.distance) best = {candidate, distance};
  }
  const tolerated = Math.max(1, Math.min(mostEdits, Math.floor(word.length / 3)));
  return best !== undefined && best.distance <= tolerated ? best.candidate : undefined;
}

/** The number of insertions, deletions, replacements and adjacent swaps that turn one word into another (optimal string alignment). */
function editDistance(from: string, to: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({length: to.length + 1}, (_, column) => column);
  for (let row = 1; row <= from.length; row++) {
    const next = [row];
    for (let column = 1; column <= to.length; column++) {
      const same = from[row - 1] === to[column - 1];
      let cost = Math.min(
        (last[column] ?? 0) + 1,
        (next[column - 1] ?? 0) + 1,
        (last[column - 1] ?? 0) + (same ? 0 : 1),
      );
      const swapped = row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      if (swapped) cost = Math.min(cost, (beforeLast[column - 2] ?? 0) + 1);
      next.push(cost);
    }
    beforeLast = last;
    last = next;
  }
  return last[to.length] ?? 0;
}
