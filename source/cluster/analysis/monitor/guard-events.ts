import type {ClusterEvent} from '../../servers/monitor-reading.ts';

const verbs = ['refuses', 'corrects', 'confirms', 'is overruled', 'ends the wait'] as const;

/** An event that programs/monitor/guard.sql has written. Its row has the states of the node that it is about, and is no report of that node. */
export type GuardEvent = {
  verb: (typeof verbs)[number];
  words: string;
  /** A refusal that lasts until that node takes part in the election. The others end within seconds. */
  awaitsNode: boolean;
};

export function guardEventOf({description}: Pick<ClusterEvent, 'description'>): GuardEvent | undefined {
  const verb = verbs.find(each => description.startsWith(`pgaf guard ${each}: `));
  if (verb === undefined) return undefined;
  const words = description.slice(`pgaf guard ${verb}: `.length);
  return {verb, words, awaitsNode: verb === 'refuses' && words.includes('may have the only copy of a commit')};
}
