import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';

const source = new URL('../../../source/commands/console/thread-priority.ts', import.meta.url);

test.runIf(process.platform === 'linux')('helper threads give way, and the main thread keeps its priority', () => {
  const program = `
    import {readdirSync} from 'node:fs';
    import {getPriority, setPriority} from 'node:os';
    import {preferMainThread} from '${source}';
    setPriority(12);
    preferMainThread();
    preferMainThread();
    const others = readdirSync('/proc/self/task').map(Number).filter(thread => thread !== process.pid);
    console.log(getPriority(), ...new Set(others.map(thread => getPriority(thread))));`;
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', program], {encoding: 'utf8'});
  expect(printed).toBe('12 17\n');
});
