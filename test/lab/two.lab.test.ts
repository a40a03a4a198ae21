import {expect, it} from 'vitest';
import {followsAdvice} from './advice-on-any-cluster.ts';
import {behavesAsLab, isSafeWithPgaf} from './any-cluster.ts';
import {isNotSlowedByWatching} from './clients/watched-switchovers.ts';
import {isSettled} from './cluster.ts';
import {labOfShape} from './shared-lab.ts';

// Two data nodes and a monitor on a machine of its own: upstream's standard set-up.
const lab = labOfShape('two');

it('the shape two has two data nodes, and nothing beside the monitor on its machine', async () => {
  const rows = await lab().showState();
  expect(new Set(rows.map(({nodename}) => nodename))).toEqual(new Set(['pg_node1', 'pg_node2']));
  expect(isSettled(rows, 2)).toBe(true);
  const {stdout} = await lab().exec('vm3', ['docker', 'ps', '--all', '--format', '{{.Names}}']);
  expect(stdout.trim()).toBe('pg_monitor');
});

behavesAsLab(lab);
isSafeWithPgaf(lab);
followsAdvice(lab);
isNotSlowedByWatching(lab);
