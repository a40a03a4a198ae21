import {EventEmitter, once} from 'node:events';
import {byText} from './by-text.ts';
import type {ClusterAccess} from './cluster-access.ts';
import {normalise} from './normalise.ts';

/** Notifications of the monitor from now on, on the console's channels. */
export async function listenToMonitor(access: ClusterAccess) {
  const connection = await access.connectMonitor();
  const heard: {channel: string; payload: string}[] = [];
  connection.client.on('notification', ({channel, payload = ''}) => heard.push({channel, payload}));
  await connection.client.query('listen state; listen log');
  return {
    close: () => connection.close(),
    /** The notifications received so far, each form once. What a health check causes is left out, as its timing is random. */
    shapes(): string {
      const lines = heard
        .filter(({payload}) => !/ is marked as |"health":"bad"/.test(payload))
        .map(({channel, payload}) => `${channel} ${formOf(normalise(payload))}`);
      return `${[...new Set(lines)].toSorted(byText).join('\n')}\n`;
    },
  };
}

/** Events of the containers of a host from now on, as `docker events` prints them. */
export async function listenToDocker(access: ClusterAccess, host: string) {
  const stream = await access
    .host(host)
    .stream(['docker', 'events', '--filter', 'type=container', '--format', '{{json .}}'], {deadlineMs: 10_000});
  if (!stream.ok) throw new Error(stream.problem.message);
  const {stdout, stderr, close} = stream.value;
  let text = '';
  const bell = new EventEmitter();
  const events = () =>
    text
      .split('\n')
      .slice(0, -1)
      .map((line): Record<string, unknown> => JSON.parse(line))
      // Events of health checks are dropped, because their timing is random.
      .filter(event => !/^(exec_|health_status)/.test(String(event.status)));
  stdout.on('data', chunk => {
    text += String(chunk);
    bell.emit('more');
  });
  stderr.resume();
  return {
    /** Waits for `count` events, and returns their kinds and the names in them. */
    async until(count: number): Promise<string> {
      while (events().length < count) await once(bell, 'more');
      const lines = events().map(event => `docker event ${String(event.status)}: ${Object.keys(event).join(' ')}\n`);
      return lines.join('');
    },
    close,
  };
}

/** A payload without the node and states that it is about. */
function formOf(payload: string): string {
  return payload
    .replaceAll(/(?<=")pg_node\d(?=")/g, 'NODE')
    .replaceAll(/ADDRESS\d/g, 'ADDRESS')
    .replaceAll(/(?<="(?:reportedState|goalState)": )"\w+"/g, '"STATE"')
    .replaceAll(/(?<="nodeId": |node )\d+/g, 'N')
    .replaceAll(/\d+(?= nodes to report|(?: other)? nodes)/g, 'N')
    .replaceAll(/(?<=reported state )"\w+"/g, '"STATE"')
    .replaceAll(/(?<=currently )"\w+"\/"\w+"/g, '"STATE"/"STATE"')
    .replaceAll(/(?<=reported by node N "NODE" \(ADDRESS:5432\)(?: with LSN LSN)?: )"?\w+"?/g, 'STATE');
}
