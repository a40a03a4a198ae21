import type {Socket} from 'node:net';
import ssh2, {type AuthContext, type ParsedKey} from 'ssh2';
import {withinMs} from '../../scheduling/timer.ts';
import {runOnHost} from '../host-shell/host.ts';
import type {ContainerPrograms} from '../model/machines/program.ts';
import type {World} from '../model/world.ts';
import {SimulatedConnection} from './link.ts';
import {openPort} from './port.ts';
import {serveSessions} from './session.ts';
import {watchSshPath} from './ssh-path.ts';
import {type ConnectFromHost, serveTunnels} from './tunnels.ts';

export type HostServerOptions = {
  world: World;
  host: string;
  /** The private host key, in OpenSSH's format. */
  hostKey: string;
  /** The public key that the server accepts for any user name, as a line of authorized_keys. */
  userKey: string;
  /** Opens the host's outgoing connections, which SSH tunnels need. */
  connect: ConnectFromHost;
  /** The simulated programs that can run inside containers. */
  programs: ContainerPrograms;
};

type HostServer = {
  /** The local address that the server listens on. It is the host's simulated address if that is a loopback address. */
  address: string;
  port: number;
  /** Ends every connection and program; resolves when they are gone. */
  close(): Promise<void>;
};

/** How long closing a host waits for its programs to end. */
const politeMs = 1000;

/**
 * Runs the sshd of a simulated host as a real SSH server. While sshd is frozen, connections are accepted but get no data. Without power or network,
 * connection attempts get no answer. Connections from before a power cut are reset when the host is back.
 */
export async function serveHost(options: HostServerOptions): Promise<HostServer> {
  const {world, host} = options;
  const key = parseKey(options.userKey);
  const sshPath = watchSshPath(world, host);
  const place = {world, host, programs: options.programs};
  const sockets = new Set<Socket>();
  const links = new Set<SimulatedConnection>();
  const programs = new Set<Promise<void>>();
  const track = (running: Promise<void>) => {
    programs.add(running);
    void running.then(() => programs.delete(running));
  };

  const ssh = new ssh2.Server(
    // Avoid SSH keepalives, because they would end a connection that a frozen host has to keep open.
    {hostKeys: [options.hostKey], ident: 'OpenSSH_9.2p1 Debian-2+deb12u3', keepaliveInterval: aDayMs},
    connection => {
      // Every session and tunnel adds a listener for the end of the connection, so lift the listener limit.
      connection.setMaxListeners(0);
      connection.on('error', ignoreConnectionError);
      connection.on('authentication', context => authenticate(context, key));
      connection.on('ready', () => {
        serveSessions(connection, (command, process) => runOnHost(place, command, process), track);
        serveTunnels(connection, options.connect);
      });
    },
  );

  const admit = (socket: Socket) => {
    const link = new SimulatedConnection(socket, sshPath);
    links.add(link);
    link.on('error', ignoreConnectionError);
    link.once('close', () => links.delete(link));
    // ssh2's type requires a socket here, but the library only uses it as a stream.
    Reflect.apply(ssh.injectSocket, ssh, [link]);
  };
  /** Sockets from before a power cut. */
  let dead: readonly Socket[] = [];
  /** The connections that arrived while the host did not answer. */
  const silent = new Map<Socket, UnansweredSocket>();
  const unsubscribe = sshPath.subscribe(state => {
    if (state === 'off') {
      dead = [...links].map(link => link.cut());
      for (const socket of dead) unanswered(socket);
    } else {
      for (const socket of dead) socket.resetAndDestroy();
      dead = [];
    }
    if (state !== 'open') return;
    for (const [socket, waiting] of silent) {
      waiting.answer();
      admit(socket);
    }
    silent.clear();
  });
  const own = world.host(host)?.address ?? '';
  const address = own.startsWith('127.') ? own : '127.0.0.1';
  const port = await openPort(address, socket => {
    sockets.add(socket);
    socket.on('error', ignoreConnectionError);
    socket.once('close', () => {
      sockets.delete(socket);
      silent.delete(socket);
    });
    if (sshPath.state() === 'open') admit(socket);
    else silent.set(socket, unanswered(socket));
  });
  const follow = () => port.setReachable(['open', 'frozen'].includes(sshPath.state()));
  const unfollow = sshPath.subscribe(follow);
  follow();

  return {
    address,
    port: port.number,
    async close() {
      unsubscribe();
      unfollow();
      sshPath.close();
      const closed = port.close();
      for (const link of [...links]) link.destroy();
      for (const socket of [...sockets]) socket.destroy();
      await closed;
      await withinMs(Promise.all(programs), politeMs);
    },
  };
}

const aDayMs = 86_400_000;

function parseKey(key: string): ParsedKey {
  const parsed = ssh2.utils.parseKey(key);
  if (parsed instanceof Error) throw parsed;
  return parsed;
}

function authenticate(context: AuthContext, key: ParsedKey): void {
  const known = context.method === 'publickey' && context.key.data.equals(key.getPublicSSH());
  if (context.method !== 'publickey' || !known) {
    context.reject(['publickey']);
    return;
  }
  const {blob, signature, hashAlgo} = context;
  // A request without a signature only asks whether the key would be accepted.
  const proved = signature === undefined || (blob !== undefined && key.verify(blob, signature, hashAlgo) === true);
  if (proved) context.accept();
  else context.reject(['publickey']);
}

/** Connection errors are ignored, because a close event follows each one. */
function ignoreConnectionError(): void {}

/** A connection that the simulated sshd has not answered yet. */
type UnansweredSocket = {
  /** Hands the connection to the SSH server, with all data that was received so far. */
  answer(): void;
};

/** The buffer limit for an unanswered connection. An SSH client sends little before the server answers. */
const mostBytes = 64 * 1024;

/** Reads from a connection without answering, so that a client's disconnect is noticed. */
function unanswered(socket: Socket): UnansweredSocket {
  const held: Buffer[] = [];
  let bytes = 0;
  const onData = (chunk: Buffer) => {
    held.push(chunk);
    bytes += chunk.length;
    if (bytes > mostBytes) socket.pause();
  };
  const onEnd = () => socket.destroy();
  socket.on('data', onData).on('end', onEnd);
  return {
    answer() {
      socket.off('data', onData).off('end', onEnd);
      socket.pause();
      if (bytes > 0) socket.unshift(Buffer.concat(held));
    },
  };
}
