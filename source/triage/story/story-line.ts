/** The source that has reported a line of the story. */
export type StorySource = 'monitor' | 'docker' | 'pg_autoctl' | 'PostgreSQL' | 'operator' | 'pgaf';

/** One event in the story of an incident, as a plain sentence. */
export type StoryLine = {
  /** The time of the event, in milliseconds since 1970. All lines of a story use the same clock. */
  at: number;
  /** The time of the last repetition, if the same thing happened several times. Otherwise it equals `at`. */
  until: number;
  times: number;
  source: StorySource;
  /** The node that the line is about. null if the line is about the whole cluster. */
  about: string | null;
  text: string;
  tone: 'bad' | 'good' | 'plain';
};

/** A line of the story before repeated lines are merged. */
export type StoryFact = Omit<StoryLine, 'until' | 'times'> & {
  /** The primary changes at this line, so equal lines before and after it are not folded together. */
  isTurn?: true;
  /** This step happens in every election. The story shows it only if it lasts for this many milliseconds. */
  lastsMs?: number;
  /** The time of the last commit that a promoted node has received. */
  committedAt?: number;
};
