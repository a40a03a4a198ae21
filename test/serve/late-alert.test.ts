import {expect, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {alertOf} from '../../source/serve/alerts/alert.ts';
import {asOfNow} from '../../source/serve/alerts/delivery/outbox.ts';
import {remainingLabel} from '../../source/serve/alerts/wording.ts';
import {cluster, now} from '../cluster/example-cluster.ts';

const moved = 'The primary has moved from pg_node1 to pg_node2.';
const lines = ['DEGRADED: writes work.', moved, `${remainingLabel}: pg_node1 is down (R37)`, 'What to do: start it'];
const draft = {thread: 'a', kind: 'better', urgency: 'normal', isOpen: true, title: 'writes work', lines} as const;
const entry = {message: alertOf(draft, 'shop', now), decidedAt: 0, deliveredTo: []};

test('a late alert has only the present verdict, and keeps what has happened', () => {
  const snapshot = cluster();
  const {text} = asOfNow(entry, {snapshot, assessment: assess(snapshot, now), now}, 30_000);
  expect(text.split('\n')).toEqual([expect.stringMatching(/30 s late\. The cluster is now HEALTHY: /), moved]);
});

test('a late alert keeps its verdict and its findings if the present ones are not known', () => {
  expect(asOfNow(entry, undefined, 30_000).text.split('\n')).toEqual(['This alert is 30 s late.', ...lines]);
});
