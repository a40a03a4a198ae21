import {isFirstScreen} from './driver/cluster-table.ts';
import {readDialog, typeLine} from './driver/open-demo.ts';
import type {Robot} from './driver/robot.ts';
import {nextMove} from './next-move.ts';

/** The first finding on the cluster screen, as a person reads it. */
type ShownFinding = {title: string; code: string; remedy: string; isInfo: boolean};

/** Wide and high enough for a finding in full. */
export const window = {columns: 200, rows: 50};

/** Returns the first finding on the screen, without the pane beside it; undefined if there is none. */
function firstFinding(screen: string): ShownFinding | undefined {
  const rows = screen.split('\n').map(row => row.replace(/[│|].*/, ''));
  const isFinding = (row: string) => /^ (?:!!|! |· ) \S/.test(row);
  const begin = rows.findIndex(isFinding);
  if (begin < 0) return undefined;
  const [first = '', ...rest] = rows.slice(begin);
  const next = rest.findIndex(row => isFinding(row) || row.trim() === '');
  const text = rest
    .slice(0, next < 0 ? undefined : next)
    .map(row => row.trim())
    .join(' ');
  const [, title = '', code = ''] = /^ (?:!!|! |· ) (.*?) {2}(\S+)\s*$/.exec(first) ?? [];
  return {title, code, remedy: /(?:^| )do: (.*)$/.exec(text)?.[1] ?? '', isInfo: first.startsWith(' ·')};
}

const mostMoves = 30;

/** The page that a drill opens, over whatever is there, once it is solved. */
export const score = 'Your score';

/** Follows the first finding, by the keys and commands that it names, until the cluster is healthy and stays so. Returns what was done. */
export async function solve(robot: Robot, see: (finding: ShownFinding) => Promise<void> = async () => undefined) {
  const done: string[] = [];
  for (let count = 0; count < mostMoves; count += 1) {
    await seconds(robot, 3);
    if (robot.screen().includes(score)) return done;
    const finding = firstFinding(robot.screen());
    const isHealthy = /\bHEALTHY\b/.test(robot.screen());
    if (isHealthy && done.length > 0 && (finding === undefined || finding.isInfo)) return done;
    if (finding === undefined || (isHealthy && finding.isInfo)) {
      await typeLine(robot, 'step 10');
      continue;
    }
    await see(finding);
    const node = /pg_node\d/.exec(finding.title)?.[0] ?? null;
    const move = nextMove(finding.remedy, node);
    if (move.kind === 'wait') {
      await typeLine(robot, 'step 5');
      continue;
    }
    done.push(`${finding.code}: ${finding.remedy}`);
    if (move.kind === 'repair') for (const fault of move.faults) await typeLine(robot, `fault ${fault}`);
    else if (move.kind === 'type') await confirmed(robot, finding, () => typeLine(robot, move.words));
    else if (move.kind === 'log in') await typeLine(robot, `fault ${faultFor(move.line, node)}`);
    else await confirmed(robot, finding, async () => robot.press('!'));
    await typeLine(robot, 'step 15');
  }
  throw new Error(`not healthy after ${mostMoves} looks:\n${done.join('\n')}\n${robot.picture()}`);
}

/** The simulator fault that has the same effect as a command on a host. */
function faultFor(line: string, node: string | null): string {
  const slot = /pg_drop_replication_slot\('(\w+)'\)/.exec(line)?.[1];
  if (slot === undefined) throw new Error(`the robot cannot log in to a host and type ${line}`);
  return `slot ${node} ${slot} off`;
}

/** Waits until the screen's clock has ticked `count` times. By then the screen shows the present, not the state before a time jump. */
async function seconds(robot: Robot, count: number): Promise<void> {
  const clock = () => /\d\d:\d\d:\d\d/.exec(robot.row(0))?.[0];
  for (let passed = 0; passed < count; passed += 1) {
    const before = clock();
    await robot.waitFor(() => clock() !== undefined && clock() !== before);
  }
}

const isOver = (screen: string) => isFirstScreen(screen) || screen.includes(score);

const asked = /Type (\S+) and press enter/;

/** Starts an action and answers its dialog with what it asks for. If the action is refused, nothing happens, and the next finding says more. */
async function confirmed(robot: Robot, {remedy}: ShownFinding, start: () => Promise<void>): Promise<void> {
  await start();
  // The dialog of a signal opens only after the sessions have been read again.
  if (/:(terminate|cancel) /.test(remedy)) await robot.waitFor(/^ (Termination of|Cancel in) |Your score/m);
  await robot.idle();
  // On a busy machine, the console can be silent for a while before it has read the key.
  if (isFirstScreen(robot.screen())) await seconds(robot, 2);
  // No dialog opened, because the action is no longer needed.
  if (isOver(robot.screen())) return;
  await readDialog(robot);
  await robot.waitFor(/anything else cancels|Refused: /);
  const words = asked.exec(robot.screen())?.[1];
  if (words !== undefined) {
    robot.type(words);
    await robot.waitFor(new RegExp(`start it: +${words}|Refused: `));
    robot.press('enter');
    await robot.waitFor(/(?:done|failed|refused) after|no answer from |Refused: |nothing was changed|Your score/);
  }
  if (robot.screen().includes(score)) return;
  if (!isFirstScreen(robot.screen())) robot.press('esc');
  await robot.waitFor(isOver);
}
