/** The first search for backups is delayed by this time, so that reading the folder does not hold up the first node table. */
const firstMs = 5000;
const everyMs = 60_000;

/** Regularly reports the newest local backup, and at once when `isNeeded` resolves. Returns a function that stops it. */
export function watchBackups<Backup>(
  newest: () => Promise<Backup>,
  listener: (newest: Backup) => void,
  isNeeded?: Promise<void>,
): () => void {
  let timer: NodeJS.Timeout;
  let isOver = false;
  const poll = async () => {
    clearTimeout(timer);
    try {
      const found = await newest();
      if (!isOver) listener(found);
    } catch {
      // Report nothing after an error, because an unreadable folder does not prove that there is no backup.
    }
    if (!isOver) timer = setTimeout(() => void poll(), everyMs).unref();
  };
  timer = setTimeout(() => void poll(), firstMs).unref();
  void isNeeded?.then(poll);
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}
