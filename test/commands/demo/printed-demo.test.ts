import {expect, test} from 'vitest';
import {printedDemo} from '../../../source/commands/demo/printed-demo.ts';

test('without a terminal, the demo prints a failover that stops writes for at most 20 s', async () => {
  const printed = await printedDemo({seed: 1, nodes: 3, groups: 1}, Date.UTC(2027, 0, 3));
  const [, lost, back] =
    /(\d+) s +fault +poweroff vm1\n[\s\S]*fails over in[\s\S]*?(\d+) s +failover +pg_node[23] has taken over/.exec(
      printed.ok ? printed.value : '',
    ) ?? [];
  expect(Number(back) - Number(lost)).toBeLessThanOrEqual(20);
});
