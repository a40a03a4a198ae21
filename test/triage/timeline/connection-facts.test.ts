import {expect, test} from 'vitest';
import {ConnectionTimeline} from '../../../source/triage/timeline/connection-facts.ts';
import {failedSample} from '../../cluster/example-cluster.ts';

test.each([
  ['timeout', ['pgaf does not reach vm1']],
  ['authentication', []],
] as const)('a connection that fails (%s) gives the timeline %j', (kind, lines) => {
  const timeline = new ConnectionTimeline();
  timeline.see(() => 0, [{name: 'vm1', link: failedSample(kind, 'no connection')}]);
  expect(timeline.facts.map(({text}) => text)).toEqual(lines);
});
