import {randomBytes} from 'node:crypto';
import {dockerExec, dockerRun} from '../docker/container-command.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import {withinMs} from '../scheduling/timer.ts';
import type {NodeContainer} from './node-session.ts';
import {programOf, readLines, runProgram} from './program.ts';
import {copyFolder, imageWithDiskSpace, isDiskLow, limitedOptions, memoryLimit} from './temporary-container.ts';

/** A temporary container, by default without a network, beside the node `source`. It lives until `remove`, or until its signal aborts. */
export type TemporaryContainer = {
  place: NodeContainer;
  source: NodeContainer;
  image: string;
  /** The options of `docker run` that limit it. */
  limits: readonly string[];
  /** Runs a script in it. */
  run(script: string, words: readonly string[], read?: (line: string) => void): Promise<Outcome<void>>;
  /** Removes it after a failure. If it has ended before, it knows the real cause. */
  giveUp<Failure>(failure: Failure): Promise<Failure | (Outcome<void> & {ok: false})>;
  remove(): Promise<void>;
};

/** The first process of the container. It ends with its input, after five minutes without a line, or before the disk is full. */
const holdScript = `
trap 'exit 1' TERM
give_up() { echo "$1" >&2; kill $$; exit; }
: >/tmp/heard
while sleep 1; do
  ${isDiskLow} && give_up 'stopped, because the disk is nearly full'
  [ -n "$(find /tmp/heard -mmin -5)" ] || give_up 'stopped, because nothing has arrived for 5 minutes'
done &
echo ready
while read -r _; do : >/tmp/heard; done`.trim();

const deadlineMs = 30_000;

/** Starts the container if the host has disk space for `bytes`. Its /tmp is a volume, which a second container can fill. `image` replaces that of the node. */
export async function startIdleContainer(
  source: NodeContainer,
  {name, bytes, image: other, network = 'none'}: {name: string; bytes: number; image?: string; network?: string},
  signal: AbortSignal,
): Promise<Outcome<TemporaryContainer>> {
  const {host, docker, owner} = source;
  const image = await imageWithDiskSpace(host, docker, source.node, {bytes, image: other}, signal);
  if (!image.ok) return image;
  const memory = await memoryLimit(host, signal);
  if (!memory.ok) return memory;
  const container = `pgaf-${name}-${randomBytes(6).toString('hex')}`;
  const user = other === undefined ? owner.user : undefined;
  const limits = limitedOptions(memory.value, user);
  const options = ['--volume', '/tmp', '--name', container, ...limits];
  const removal = [...docker, 'rm', '--force', '--volumes', container];
  const opened = await host.session(
    dockerRun(docker, image.value, ['sh', '-c', holdScript], {interactive: true, network, options}),
    {deadlineMs, signal, afterLoss: removal},
  );
  if (!opened.ok) return opened;
  const node = {...source.node, container, port: 5432};
  const place: NodeContainer = {node, host, docker, owner: {user, pgdata: copyFolder}};
  const holder = programOf(opened.value, node, signal);
  const beat = setInterval(() => holder.stdin.write('\n'), deadlineMs).unref();
  const remove = async () => {
    clearInterval(beat);
    // The container also ends with its input, but not at once.
    await host.run(removal, {deadlineMs: 10_000});
    holder.close();
  };
  const ready = Promise.withResolvers<Outcome<void>>();
  const held = readLines(holder, () => ready.resolve(good(undefined)));
  const started = await Promise.race([ready.promise, held]);
  if (!started.ok) {
    await remove();
    return started;
  }
  return good({
    ...{place, source, image: image.value, limits, remove},
    // A program in the container ends with it.
    run: (script, words, read) =>
      runProgram(
        host,
        {container, argv: [...inIdleContainer(place, script), ...words], afterLoss: ['true']},
        signal,
        read,
      ),
    async giveUp(failure) {
      const cause = await withinMs(held, 1000);
      await remove();
      return cause?.ok === false ? cause : failure;
    },
  });
}

export function inIdleContainer({docker, node}: NodeContainer, script: string): readonly string[] {
  return dockerExec(docker, node.container, ['sh', '-c', script, 'copy'], {interactive: true});
}
