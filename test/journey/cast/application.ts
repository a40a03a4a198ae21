import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {createInterface} from 'node:readline';
import {fileURLToPath} from 'node:url';
import {plainEnvironment} from '../../lab/command.ts';
import {waitUntil} from '../../lab/wait.ts';
import {consoleProgram} from '../../robot/driver/console-program.ts';
import {loadRouterImage} from '../../router/pooled-lab.ts';
import type {Commit} from '../../soak/writers.ts';
import {lab, minutes, output, printed} from './person.ts';

/** The application's log: every acknowledged row of every writer, oldest first. */
export const commits: Commit[] = [];

/** The longest time between two commits of the application, and the nodes that acknowledged them. `totalSeconds` adds its other gaps of over a second. */
export type Gap = {
  from: number;
  until: number;
  seconds: number;
  totalSeconds: number;
  oldPrimary: string;
  newPrimary: string;
  /** The same with the gaps beside it, if only a few commits got through between them. An account may count that as one outage. */
  joined?: Gap;
};

const nodeAt = new Map(
  lab.hosts().map(({name, address}) => [address, lab.nodes.find(({host}) => host === name)?.name]),
);
let crash = '';

/** Starts a writer on the laptop. Returns the function that stops it. */
export function startWriter(way: string, driver: 'node' | 'psql', url: string): () => Promise<unknown> {
  const program = fileURLToPath(new URL('writer-program.ts', import.meta.url));
  const [command = '', ...words] = lab.argvInside('laptop', [consoleProgram.node, program, driver, url]) ?? [];
  const child = spawn(command, words, {env: plainEnvironment});
  const closed = once(child, 'close');
  child.stderr.on('data', text => (crash += text));
  createInterface(child.stdout).on('line', line => {
    const [id = '', sentAt, at, address = '', timeline = ''] = line.split(' ');
    const reign = Number.parseInt(timeline, 16);
    commits.push({id, way, node: nodeAt.get(address), reign, sentAt: Number(sentAt), at: Number(at)});
  });
  return () => {
    child.stdin.end();
    return closed;
  };
}

/** Starts the application's router from the files that pgaf has written last. */
export async function restartRouter(): Promise<void> {
  const start = 'DOCKER_BUILDKIT=0 docker compose up -d --force-recreate';
  await output(`cd orders-router && echo 'FROM pgaf-router:13' >Dockerfile && ${start}`);
}

/** Starts the router that `pgaf connect node` generates, and a writer with that setting. */
export async function startRoutedWriter(setting?: string): Promise<void> {
  const routed = setting ?? (await printed('connect node'));
  // The laptop reaches no mirror. The lab has built this image from the same Dockerfile.
  await loadRouterImage(lab, ['laptop']);
  await restartRouter();
  startWriter('router', 'node', routed);
  await nextCommit();
}

/** The same, and a second writer with the multi-host URL. */
export async function startApplication(): Promise<void> {
  await startRoutedWriter();
  startWriter('multi-host URL', 'psql', await printed('connect psql'));
  await nextCommit('multi-host URL');
}

/** Waits for a row that is sent from now on. */
export function nextCommit(way = 'router', since = Date.now()): Promise<Commit> {
  const acknowledged = () => {
    if (crash !== '') throw new Error(`the application has crashed: ${crash}`);
    return commits.find(each => each.way === way && each.sentAt > since);
  };
  return waitUntil(`the application writes through its ${way}`, 4 * minutes, acknowledged, 100);
}

/** Waits until the application writes, and returns its longest gap since a time. */
export async function longestGap(since: number): Promise<Gap> {
  await nextCommit();
  const own = commits.filter(({way}) => way === 'router');
  const gaps = own.flatMap((first, index) => {
    const last = own[index - 1];
    if (last === undefined || first.at < since) return [];
    const seconds = (first.at - last.at) / 1000;
    return {from: last.at, until: first.at, seconds, oldPrimary: last.node ?? '', newPrimary: first.node ?? ''};
  });
  const totalSeconds = gaps.reduce((sum, {seconds}) => (seconds > 1 ? sum + seconds : sum), 0);
  const longest = gaps.reduce((most, gap) => (gap.seconds > most.seconds ? gap : most));
  const beside = gaps.filter(
    ({from, until, seconds}) => seconds > 1 && from < longest.until + 2000 && until > longest.from - 2000,
  );
  const [{from, oldPrimary} = longest, {until, newPrimary} = longest] = [beside[0], beside.at(-1)];
  const joined = {from, until, seconds: (until - from) / 1000, totalSeconds, oldPrimary, newPrimary};
  return {...longest, totalSeconds, ...(beside.length > 1 && {joined})};
}
