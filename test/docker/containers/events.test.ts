import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {lastEventsOf, parseContainerEvent} from '../../../source/docker/containers/events.ts';
import {container} from '../../cluster/example-cluster.ts';

test('reads the events of Docker and of podman', () => {
  const docker =
    '{"status":"die","id":"4f2","from":"image","Type":"container","Action":"die","Actor":{"ID":"4f2","Attributes":{"exitCode":"137","image":"image","name":"pg_node1"}},"scope":"local","time":1768446730,"timeNano":1768446730123456789}';
  expect(parseContainerEvent(docker)).toEqual({at: 1768446730123, container: 'pg_node1', action: 'die', exitCode: 137});
  const podman =
    '{"ContainerExitCode":137,"ID":"4f2","Image":"image","Name":"pg_node1","Status":"died","Time":"2026-01-15T03:12:10.123456789Z","Type":"container","Attributes":null}';
  expect(parseContainerEvent(podman)).toEqual({
    ...{at: Date.parse('2026-01-15T03:12:10.123Z'), container: 'pg_node1', action: 'die', exitCode: 137},
  });
});

test('a line that is no container event is ignored', async () => {
  expect(
    parseContainerEvent('{"Type":"network","Action":"connect","Actor":{"Attributes":{"name":"a"}},"time":1}'),
  ).toBe(undefined);
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json()), line => {
      const event = parseContainerEvent(line);
      expect(event === undefined || Number.isFinite(event.at)).toBe(true);
    }),
  );
});

test('the events of a container give its last exit and its last start', () => {
  const stopped = container('pg_node1', {state: 'exited', exitCode: 137, startedAt: 1000, finishedAt: 5000});
  expect(lastEventsOf(stopped)).toEqual([
    {at: 1000, container: 'pg_node1', action: 'start'},
    {at: 5000, container: 'pg_node1', action: 'die', exitCode: 137},
  ]);
});
