import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {parse} from 'yaml';
import {consoleEnvironment, consoleProgram, temporaryFolder} from '../../robot/driver/console-program.ts';
import {openRobot, type Robot} from '../../robot/driver/robot.ts';
import type {Lab} from '../lab.ts';

/**
 * Runs `pgaf config init` for a user whose ssh knows the lab's machines, and returns what it prints and writes. Answers are keyed by a part of the
 * question; every other proposal is accepted.
 */
export async function initConfiguration(
  lab: Lab,
  answers: Readonly<Record<string, string>>,
): Promise<{screen: string; cluster: unknown}> {
  const folder = temporaryFolder();
  // ssh reads the account's configuration regardless of HOME. The lab's configuration is mounted there for this program only.
  const script =
    'mkdir -p /root/.ssh && mount -t tmpfs tmpfs /root/.ssh && cp "$0" /root/.ssh/config && "$@"; echo "status $?"';
  const pgaf = [consoleProgram.node, consoleProgram.bundle, 'config', 'init'];
  const robot = openRobot({
    command: 'unshare',
    args: ['--mount', 'sh', '-c', script, join(lab.directory, 'ssh_config'), ...pgaf],
    env: consoleEnvironment(folder),
    cwd: folder,
    columns: 200,
    rows: 100,
  });
  // Enter would install a timer on the machine that runs the tests.
  await acceptAll(robot, {'Copy outside': 'none', ...answers});
  return {
    screen: robot.screen(),
    cluster: parse(readFileSync(join(folder, 'pgaf.yaml'), 'utf8')).clusters[0],
  };
}

/** Answers by a part of the question, and everything else by Enter, until the program has ended. */
async function acceptAll(robot: Robot, answers: Readonly<Record<string, string>>): Promise<void> {
  for (let answered = 0; ;) {
    const lines = () => robot.transcript().filter(byte => byte === 10).length;
    const question = () => robot.row(robot.cursor().y).trimEnd();
    const isOver = (screen: string) => /^status \d+$/m.test(screen);
    await robot.waitFor(screen => isOver(screen) || (lines() > answered && /(\]|\)|\w):$/.test(question())), 280_000);
    if (isOver(robot.screen())) return;
    answered = lines();
    const part = Object.keys(answers).find(each => question().includes(each)) ?? '';
    robot.type(`${answers[part] ?? ''}\r`);
  }
}
