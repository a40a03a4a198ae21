import type {Alerting} from '../cluster/snapshot.ts';

const everyMs = 5000;

/** Regularly reports who gets the messages about a cluster. Returns a function that stops it. */
export function watchAlerting(read: () => Promise<Alerting>, listener: (alerting: Alerting) => void): () => void {
  let isOver = false;
  const poll = async () => {
    const found = await read();
    if (isOver) return;
    listener(found);
    timer = setTimeout(() => void poll(), everyMs).unref();
  };
  let timer = setTimeout(() => void poll(), 0).unref();
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}
