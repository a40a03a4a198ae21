/** A folder is read, so not while the first table is awaited. */
const firstMs = 5000;
const everyMs = 60_000;

/** Tells when the newest backup on this machine was taken, in milliseconds since 1970, or null where there is none. It looks sooner when `isNeeded` resolves. Returns what ends that. */
export function watchBackups(
  newest: () => Promise<{at: number} | undefined>,
  tell: (at: number | null) => void,
  isNeeded?: Promise<void>,
): () => void {
  let timer: NodeJS.Timeout;
  let isOver = false;
  const look = async () => {
    clearTimeout(timer);
    try {
      const found = await newest();
      if (!isOver) tell(found?.at ?? null);
    } catch {
      // What cannot be read says nothing of whether there is a backup.
    }
    if (!isOver) timer = setTimeout(() => void look(), everyMs).unref();
  };
  timer = setTimeout(() => void look(), firstMs).unref();
  void isNeeded?.then(look);
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}
