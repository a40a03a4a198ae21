import type {Duplex} from 'node:stream';
import type {Connection} from 'ssh2';

/** Connects from a host to an address. `refused`: nothing listens there. `silent`: no host answers. `forbidden`: sshd allows no tunnels. */
export type ConnectFromHost = (address: string, port: number) => Duplex | 'refused' | 'silent' | 'forbidden';

/** Serves the tunnels (direct-tcpip) of one connection; they end with it. */
export function serveTunnels(connection: Connection, connect: ConnectFromHost): void {
  const refuse = refuser(connection);
  connection.on('tcpip', (accept, reject, info) => {
    const target = connect(info.destIP, info.destPort);
    if (target === 'refused' || target === 'forbidden') return refuse(target, reject);
    // Never answer, as when packets are dropped: the real sshd keeps trying for longer than any client waits.
    if (target === 'silent') return;
    const channel = accept();
    const end = () => {
      connection.off('close', end);
      target.destroy();
      channel.close();
    };
    connection.on('close', end);
    channel.on('error', end);
    channel.on('close', end);
    target.on('error', end);
    target.on('close', end);
    channel.pipe(target);
    target.pipe(channel);
  });
}

/** The reason codes for a refused channel (RFC 4254, section 5.1), with the texts that sshd sends. */
const refusals = {
  refused: {code: 2, text: 'Connection refused'},
  forbidden: {code: 1, text: 'open failed'},
} as const;

/** Returns a function that refuses a channel with a reason. ssh2 sends none, but the real sshd does, and the console reads it. */
function refuser(connection: Connection): (why: keyof typeof refusals, reject: () => void) => void {
  let refusal: {code: number; text: string} | undefined;
  const protocol: unknown = Reflect.get(connection, '_protocol');
  if (typeof protocol === 'object' && protocol !== null) {
    const original: unknown = Reflect.get(protocol, 'channelOpenFail');
    if (typeof original === 'function') {
      Reflect.set(protocol, 'channelOpenFail', (recipient: number, code: number, text?: string) =>
        Reflect.apply(original, protocol, [recipient, refusal?.code ?? code, refusal?.text ?? text ?? '']),
      );
    }
  }
  return (why, reject) => {
    refusal = refusals[why];
    reject();
    refusal = undefined;
  };
}
