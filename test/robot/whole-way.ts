import {readDialog} from './driver/open-demo.ts';
import type {Robot} from './driver/robot.ts';

/** What the console shows to somebody whose application wants to connect. */
type Connection = {writes: string; reads: string};

/**
 * Does what a new user does on bare machines: Enter until the console opens, B, the plan's confirmation, and c. Resolves with the connection on the last
 * page. `hosts` are typed if no ssh_config proposes them.
 */
export async function createAndConnect(robot: Robot, hosts: readonly string[] = []): Promise<Connection> {
  await answerQuestions(robot, hosts, isConsole);
  await createCluster(robot);
  robot.press('c');
  await robot.waitFor('all addresses');
  robot.press('down', 'down', 'down', 'enter');
  await robot.waitFor(/^ Writes +postgresql:[\s\S]*^ Reads +postgresql:[\s\S]*^ Try it/m);
  return {writes: shownValue(robot, 'Writes'), reads: shownValue(robot, 'Reads')};
}

/** Creates the cluster, or the rest of it, and waits for the end. */
export async function createCluster(robot: Robot): Promise<void> {
  await startBootstrap(robot);
  await robot.waitFor(/ (✔ done|✖ failed) after/, 1_200_000);
}

/** Presses B, and types the confirmation that the plan asks for. */
export async function startBootstrap(robot: Robot): Promise<void> {
  robot.press('B');
  await readDialog(robot);
  await robot.waitFor('and press enter to start it:');
  // The dialog ignores input that is typed before it could be read.
  await robot.waitUntilGone('(read it first)');
  const [, word = ''] = /^ Type (\S+) and press enter/m.exec(robot.screen()) ?? [];
  robot.type(word);
  await robot.waitFor(new RegExp(`start it: +${word}`));
  robot.press('enter');
}

/** Types the hosts, declines a copy outside the VMs, and presses Enter at every other question of `pgaf config init`, until the screen says that it is over. */
export async function answerQuestions(
  robot: Robot,
  hosts: readonly string[],
  isOver: (screen: string) => boolean,
  receiver = '',
): Promise<void> {
  for (let answered = 0; ;) {
    const lines = () => robot.transcript().filter(byte => byte === 10).length;
    await robot.waitFor(screen => isOver(screen) || (lines() > answered && isQuestion(robot)));
    if (isOver(robot.screen())) return;
    answered = lines();
    const [, number] = /^Host (\d)/.exec(robot.row(robot.cursor().y)) ?? [];
    const question = robot.row(robot.cursor().y);
    // Enter would install a timer on the machine that runs the tests.
    const other = question.startsWith('Copy outside') ? 'none' : hosts[Number(number) - 1];
    robot.type(question.startsWith('Send alerts') ? receiver : (other ?? ''));
    robot.press('enter');
  }
}

function isConsole(screen: string): boolean {
  return screen.includes('nothing is created yet: press B');
}

function isQuestion(robot: Robot): boolean {
  const {x, y} = robot.cursor();
  return x > 0 && /(\]|:)$/.test(robot.row(y).trimEnd());
}

/** Reads a value from the page, and joins its lines if it is wider than the window. */
function shownValue(robot: Robot, name: string): string {
  const [, value = ''] = new RegExp(`^ ${name} +(\\S+ *(?:\\n {6,}\\S+ *(?=\\n))*)`, 'm').exec(robot.screen()) ?? [];
  return value.replaceAll(/\s/g, '');
}
