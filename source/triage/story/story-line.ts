/** The source that has reported a line of the story. */
export type StorySource = 'monitor' | 'docker' | 'pg_autoctl' | 'PostgreSQL' | 'operator' | 'pgaf';

/** One thing that happened, in a sentence that a person understands at three in the morning. */
export type StoryLine = {
  /** Milliseconds since 1970. All lines of a story are by the same clock. */
  at: number;
  /** The time of the last repetition, if the same thing happened several times. Otherwise it equals `at`. */
  until: number;
  times: number;
  source: StorySource;
  /** The node that it is about; null: the cluster. */
  about: string | null;
  text: string;
  tone: 'bad' | 'good' | 'plain';
};

/** A line before repetitions are folded. */
export type StoryFact = Omit<StoryLine, 'until' | 'times'> & {
  /** The primary changes at this line, so equal lines before and after it are not folded together. */
  isTurn?: true;
  /** This step happens in every election. The story shows it only if it lasts for this many milliseconds. */
  lastsMs?: number;
  /** When the last commit that a promoted node has received was made. */
  committedAt?: number;
};
