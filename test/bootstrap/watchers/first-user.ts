import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {createServer} from 'node:http';
import {json} from 'node:stream/consumers';
import {setTimeout} from 'node:timers/promises';
import {type Message, messageSchema} from '../../../source/serve/messages/message.ts';
import {type Lab, planOf} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';

/** The phone of the person on call: a webhook on the lab's bridge, which the VMs reach while the laptop is off. */
export async function openPhone(lab: Lab) {
  const got: (Message & {arrivedAt: number})[] = [];
  const server = createServer((request, response) => {
    void json(request).then(body => {
      got.push({...messageSchema.parse(body), arrivedAt: Date.now()});
      response.writeHead(204).end();
    });
  });
  const address = `10.77.${planOf(lab.name).networkNumber}.1`;
  await once(server.listen(8099, address), 'listening');
  return {
    url: `http://${address}:8099/phone`,
    got,
    /** The threads whose last message says that the problem lasts. */
    open: () => [...new Map(got.map(each => [each.thread, each])).values()].filter(({isOpen}) => isOpen),
    close: () => server.close().closeAllConnections(),
  };
}

/** An application on libpq, with nothing but the printed setting. It keeps one connection, and connects again after an error. */
export function startApplication(url: string) {
  const stopping = new AbortController();
  let [last, longest] = [Date.now(), 0];
  const running = (async () => {
    while (!stopping.signal.aborted) {
      const psql = spawn('psql', ['-XqAt', url], {signal: stopping.signal, stdio: ['pipe', 'pipe', 'ignore']});
      psql.on('error', () => undefined).stdin.on('error', () => undefined);
      psql.stdin.end('insert into beat default values returning 1 \\watch 0.25\n');
      psql.stdout.on('data', () => {
        [longest, last] = [Math.max(longest, Date.now() - last), Date.now()];
      });
      await new Promise(resolve => psql.on('close', resolve));
      await setTimeout(200);
    }
  })();
  return {
    /** The longest time without a commit since the last call, in seconds. It waits for a commit first. */
    async takeLongest(): Promise<number> {
      const asked = Date.now();
      await waitUntil('the application writes', 300_000, () => last > asked);
      const seconds = longest / 1000;
      longest = 0;
      return seconds;
    },
    async stop() {
      stopping.abort();
      await running;
    },
  };
}
