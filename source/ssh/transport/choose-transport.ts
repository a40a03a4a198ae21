import type {Duplex} from 'node:stream';
import type {Outcome, Problem} from '../../cluster/problem.ts';
import {commandOf, type HostSettings} from '../host-settings.ts';
import {unsupportedKeys} from '../login/unsupported-keys.ts';
import type {SshConnection} from './connection.ts';
import {connectBySystem, type OpenWay} from './system-ssh.ts';

/** One host on the route: a jump host or the destination. */
type Hop = {
  settings: HostSettings;
  /** Opens a stream to the host's sshd. */
  open: OpenWay;
  /** Whether the host is reached by a plain TCP connection, which the ssh program can open itself. */
  isPlain: boolean;
  /** Runs SSH over an open stream, with the SSH library. With `keysOnly`, the user is not asked for a password. */
  start(socket: Duplex, keysOnly: boolean): Promise<Outcome<SshConnection>>;
};

/** The accounts that only the ssh program could log in to, with the reason. The next connection tries the ssh program first. */
const bySystem = new Map<string, string>();
/** The accounts that accepted a password after the ssh program had failed. Their unsupported keys no longer make pgaf try the ssh program. */
const byPassword = new Set<string>();

/** Connects with the SSH library, or with this machine's ssh program if the host needs a feature that the library lacks. */
export async function connectByEitherTransport(hop: Hop, signal: AbortSignal): Promise<Outcome<SshConnection>> {
  const {settings, open} = hop;
  const account = `${settings.user}@${settings.address}:${settings.port}`;
  const way = hop.isPlain ? undefined : open;
  // Node cannot receive a socket from another program.
  if (settings.proxyUseFdpass === true) return connectBySystem(settings, undefined, 'ProxyUseFdpass', signal);
  const before = bySystem.get(account);
  if (before !== undefined) {
    const again = await connectBySystem(settings, way, before, signal);
    if (again.ok || signal.aborted) return again;
    bySystem.delete(account);
  }
  const keys = byPassword.has(account) ? [] : await unsupportedKeys(settings);
  const own = await connectByLibrary(hop, keys.length > 0);
  if (own.ok || signal.aborted) return own;
  const lacks = lackOf(own.problem, keys);
  if (lacks === undefined) return own;
  const other = await connectBySystem(settings, way, lacks, signal);
  if (other.ok) {
    bySystem.set(account, lacks);
    return other;
  }
  if (signal.aborted) return other;
  // The ssh program has failed too, so try the library again, and this time allow a password.
  const last = keys.length > 0 ? await connectByLibrary(hop, false) : own;
  if (last.ok) byPassword.add(account);
  return last.ok ? last : {ok: false, problem: withBoth(last.problem, lacks, other.problem, settings)};
}

async function connectByLibrary({open, start}: Hop, keysOnly: boolean): Promise<Outcome<SshConnection>> {
  const socket = await open();
  return socket.ok ? start(socket.value, keysOnly) : socket;
}

/** The feature that the ssh program has and the library lacks, if that may be why the library failed. */
function lackOf({kind, message}: Problem, keys: readonly string[]): string | undefined {
  switch (kind) {
    case 'host-certificate':
      return 'host certificates';
    case 'algorithms':
      return 'the algorithms of this server';
    case 'authentication':
    case 'key-file':
      if (keys.length > 0) return keys.join(', ');
      // The error message lists the authentication methods that the server accepts.
      if (message.includes('gssapi-with-mic')) return 'Kerberos';
      return message.includes('hostbased') ? 'host-based logins' : undefined;
    default:
      return undefined;
  }
}

function withBoth(own: Problem, lacks: string, other: Problem, settings: HostSettings): Problem {
  return {
    ...own,
    remedy: `pgaf has no support for ${lacks}, and ${other.message}; when \`${commandOf(settings)}\` works, pgaf connects too`,
    detail: [own.detail, other.detail].filter(text => text !== undefined && text !== '').join('\n'),
  };
}
