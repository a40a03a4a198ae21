/** Who reported it. */
export type StorySource = 'monitor' | 'docker' | 'pg_autoctl' | 'PostgreSQL' | 'operator' | 'pgaf';

/** One thing that happened, in a sentence that a person understands at three in the morning. */
export type StoryLine = {
  /** Milliseconds since 1970. All lines of a story are by the same clock. */
  at: number;
  /** When it happened last, where the same happened several times; else the same as `at`. */
  until: number;
  times: number;
  source: StorySource;
  /** The node that it is about; null: the cluster. */
  about: string | null;
  text: string;
  tone: 'bad' | 'good' | 'plain';
};

/** A line before repetitions are folded. */
export type Told = Omit<StoryLine, 'until' | 'times'> & {
  /** The role of primary moves here: what repeats before and after it is not the same. */
  isTurn?: true;
  /** This step happens in every election. The story shows it only if it lasts for this many milliseconds. */
  lastsMs?: number;
  /** When the last commit that a promoted node has received was made. */
  committedAt?: number;
};
