import {readdirSync, readFileSync} from 'node:fs';
import {connect, type Socket} from 'node:net';
import {expect, onTestFinished, test, vi} from 'vitest';
import {openPort} from '../../../source/simulator/host-server/port.ts';

test.skipIf(process.platform !== 'linux')(
  'a port that answers nobody can be reached again, even when the program that kept it silent was killed',
  async () => {
    const before = new Set(catsOfThisProcess());
    const taken: Socket[] = [];
    const port = await openPort('127.0.0.1', socket => void taken.push(socket));
    onTestFinished(async () => {
      for (const socket of taken) socket.destroy();
      await port.close();
    });
    port.setReachable(false);
    const holder = await vi.waitFor(
      () => {
        const found = catsOfThisProcess().find(id => !before.has(id));
        if (found === undefined) throw new Error('the port is not silent yet');
        return found;
      },
      {timeout: 60_000},
    );
    process.kill(holder, 'SIGKILL');
    await vi.waitFor(() => expect(catsOfThisProcess()).not.toContain(holder), {timeout: 60_000});
    port.setReachable(true);
    await vi.waitFor(() => expect(isAccepted(port.number)).resolves.toBe(true), {timeout: 60_000});
  },
);

function catsOfThisProcess(): readonly number[] {
  const threads = readdirSync('/proc/self/task');
  const children = threads.flatMap(
    thread => readFileSync(`/proc/self/task/${thread}/children`, 'utf8').match(/\d+/g) ?? [],
  );
  return children.map(Number).filter(id => nameOf(id) === 'cat');
}

function nameOf(id: number): string | undefined {
  try {
    return readFileSync(`/proc/${id}/comm`, 'utf8').trim();
  } catch {
    // The process has just exited.
    return undefined;
  }
}

function isAccepted(port: number): Promise<boolean> {
  return new Promise(resolve => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });
}
