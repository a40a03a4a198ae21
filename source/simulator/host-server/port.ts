import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {connect, createServer, type Server, type Socket} from 'node:net';
import {setTimeout as sleep} from 'node:timers/promises';

/** The sshd port of a simulated host, at an address of loopback. */
type Port = {
  number: number;
  /**
   * true: connections are accepted. false: packets to the port vanish, as those to a machine without power do. A connection that is open
   * stays open either way.
   */
  setReachable(reachable: boolean): void;
  /** Accepts nobody any more; resolves when nothing listens and the connections are closed, which is for the caller to do. */
  close(): Promise<void>;
};

/** A connection on loopback that takes longer than this was not answered. An answer usually takes less than a millisecond. */
const answerMs = 200;
const mostAttempts = 100;
const againMs = 50;
/** The most connections that are opened to fill a listen queue of one. Every system needs far fewer. */
const mostWaiting = 200;

/** Opens a port that is free. `take` gets each connection. */
export async function openPort(address: string, take: (socket: Socket) => void): Promise<Port> {
  let over = false;
  const accept = (socket: Socket) => void (over ? socket.destroy() : take(socket));
  let server: Server | undefined = await listen(accept, {address, port: 0});
  let silence: Silence | undefined;
  const number = portOf(server);
  let reachable = true;
  let changing = Promise.resolve();

  /** Brings the port to what is wanted by now: a machine may be switched off and on at once. */
  const change = async () => {
    if (reachable && server === undefined) {
      await silence?.end();
      silence = undefined;
      server = await listen(accept, {address, port: number});
    } else if (!reachable && server !== undefined) {
      server.close();
      server = undefined;
      silence = await keepSilent(accept, {address, port: number});
    }
  };
  return {
    number,
    setReachable(next) {
      reachable = next;
      changing = changing.then(change);
    },
    async close() {
      over = true;
      await changing;
      await silence?.end();
      const last = server;
      if (last !== undefined) await new Promise<void>(resolve => last.close(() => resolve()));
    },
  };
}

type Place = {address: string; port: number};
type Silence = {end(): Promise<void>};

/**
 * The kernel drops who knocks at a port whose queue of connections is full. So a program that never accepts gets the port, and the queue is
 * filled. Node itself cannot be that program, as it always accepts. `cat` ends with this process, however that ends.
 */
async function keepSilent(accept: (socket: Socket) => void, place: Place): Promise<Silence> {
  const server = await listen(accept, place, 1);
  const descriptor: unknown = Reflect.get(Object(Reflect.get(server, '_handle')), 'fd');
  const holder = typeof descriptor === 'number' ? await holdOpen(descriptor) : undefined;
  // Without it, connections are accepted and hear nothing. Those that are open stay so when the server closes.
  if (holder === undefined) return {end: async () => void server.close()};
  server.close();
  const ended = new Promise(resolve => holder.once('exit', resolve));
  const filling: Socket[] = [];
  while (filling.length < mostWaiting && (await isAnswered(place, filling)));
  return {
    async end() {
      holder.kill('SIGKILL');
      await ended;
      for (const socket of filling) socket.destroy();
    },
  };
}

function holdOpen(descriptor: number): Promise<ChildProcess | undefined> {
  const holder = spawn('cat', {stdio: ['pipe', 'ignore', 'ignore', descriptor]});
  return new Promise(resolve => {
    holder.once('spawn', () => resolve(holder));
    holder.on('error', () => resolve(undefined));
  });
}

function isAnswered({address, port}: Place, sockets: Socket[]): Promise<boolean> {
  return new Promise(resolve => {
    const socket = connect({host: address, port});
    sockets.push(socket);
    const timer = setTimeout(() => resolve(false), answerMs);
    const answer = (is: boolean) => {
      clearTimeout(timer);
      resolve(is);
    };
    socket.once('connect', () => answer(true));
    socket.on('error', () => answer(false));
  });
}

async function listen(accept: (socket: Socket) => void, {address, port}: Place, backlog = 511): Promise<Server> {
  for (let attempt = 1; ; attempt += 1) {
    const server = createServer({noDelay: true}, accept);
    server.listen({host: address, port, backlog});
    try {
      await once(server, 'listening');
      return server;
    } catch (error) {
      // Between two listeners, a connection of another program may have got the port for a moment.
      if (port === 0 || attempt === mostAttempts) throw withRemedy(error, address);
      await sleep(againMs);
    }
  }
}

/** Linux has all addresses of loopback; other systems have to be given them. */
function withRemedy(error: unknown, address: string): unknown {
  if (!(error instanceof Error && 'code' in error && error.code === 'EADDRNOTAVAIL')) return error;
  return new Error(`this machine has no address ${address}; on macOS: sudo ifconfig lo0 alias ${address}`);
}

function portOf(server: Server): number {
  const bound = server.address();
  if (bound === null || typeof bound === 'string') throw new Error('a TCP server has a port');
  return bound.port;
}
