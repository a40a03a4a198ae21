import {expect, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {textOfChecks, textOfFindings} from '../../source/console/copy-text.ts';
import {at, snapshot} from '../snapshots/snapshot.ts';
import {consoleOnSnapshots} from './console-on-snapshots.ts';

const closedPorts = [{host: 'vm2', address: '10.0.0.12', port: 5000, from: 'vm3', fromAddress: '10.0.0.13'}];
const command = 'sudo ufw allow proto tcp from 10.0.0.13 to any port 5000';

test('y on a finding copies its command without the sentence around it', () => {
  const cluster = consoleOnSnapshots({snapshot: snapshot({closedPorts})});
  cluster.press('tab', 'enter', 'y');
  expect(cluster.copied).toEqual([command]);
  expect(textOfFindings(assess(snapshot({closedPorts}), at).findings).lines).toContain(command);
});

test('the further lines of the fix of a check are copied as one block', () => {
  const check = {id: 'network', result: 'fail', title: '', evidence: '', remedy: 'paste:\none &&\ntwo'} as const;
  expect(textOfChecks([check]).copied).toBe('one &&\ntwo');
});
