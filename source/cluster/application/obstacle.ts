/**
 * What a rule knows of the requests that meet its cause. It says nothing about how bad that is: `harmOf` decides that, from what the clients experience.
 */
export type Obstacle = {
  /** `sessions`: a new session that can write. `speed`: requests get through, but late. */
  to: 'sessions' | 'writes' | 'reads' | 'speed';
  /**
   * `closed`: by its nature, no such request of the application gets past. `failing`: its requests fail or pile up, one after the other. `partial`:
   * some of them do, and the cause lets others pass. `unseen`: it would stop clients, but none is seen to meet it. `foreign`: clients fail that are not
   * known to be the application. `idle`: its clients are connected and do nothing, which may be their own choice.
   */
  sign: 'closed' | 'failing' | 'partial' | 'unseen' | 'foreign' | 'idle';
  /** For how long it has been there, if that is known. */
  seconds?: number | undefined;
  /** How long ago a client is last known to have failed because of it. */
  lastMetSeconds?: number;
  /** The age of what holds up its requests. Clients that time out and retry never wait long themselves. */
  heldSeconds?: number;
  /**
   * An application may work beside it. So it counts only if nothing commits (`quiet`), if the usual commits have stopped together with it (`missed`),
   * or as far as writes are rolled back (`rollbacks`).
   */
  countsIf?: 'quiet' | 'missed' | 'rollbacks';
  /** How often a foreign client meets it. */
  perMinute?: number;
  /** The writes that a doubtful obstacle is taken to stop while pgaf does not know what is usual. */
  assumed?: 'all' | 'some';
  /** Commits that their clients have given up still end, so the count of commits does not show who gets past it. */
  isUncounted?: true;
  /** The title of the finding unless all writes have stopped. */
  partialTitle?: string;
};

/** The fields of a finding whose cause is in the way of requests. */
export function obstructs(to: Obstacle['to'], sign: Obstacle['sign'], more: Omit<Obstacle, 'to' | 'sign'> = {}) {
  return {severity: 'warning', obstacle: {to, sign, ...more}} as const;
}
