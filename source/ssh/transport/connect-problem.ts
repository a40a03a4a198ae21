import {bad, errorText, type Problem} from '../../outcome/outcome.ts';
import {exactDuration} from '../../text/duration.ts';
import {safeMessage} from '../../text/safe-line.ts';
import {commandOf, type HostSettings, hostLabel} from '../host-settings.ts';

/** An alert of a watcher quotes this too, so it assumes nothing about the machine that runs pgaf. */
const checkNetwork = 'check that the host is up, and the network and the firewalls in between';

/** The step of a connection that was under way when it failed. */
export type ConnectStep = 'connect' | 'handshake' | 'authenticate' | 'session';

/** Converts an error of the socket, of name resolution or of the SSH protocol into a problem that the user can act on. */
export function connectProblem(error: unknown, settings: HostSettings, step: ConnectStep): Problem {
  const host = hostLabel(settings);
  const text = safeMessage(innermostText(error));
  const name = settings.address === settings.name ? settings.name : `${settings.address} of ${settings.name}`;
  const detail = {detail: text};
  switch (codeOf(error)) {
    case 'ENOTFOUND':
      return bad('name-unknown', `the name ${name} does not resolve`, {
        remedy: 'check HostName in ssh_config or `address` in the configuration, or the DNS',
        ...detail,
      }).problem;
    case 'EAI_AGAIN':
      return bad('name-unknown', `the name ${name} cannot be resolved: no name server answers`, {
        remedy: 'check the network and the DNS of this machine, or configure an IP address',
        ...detail,
      }).problem;
    case 'ECONNREFUSED':
      return bad(
        'refused',
        `${host} refused the connection: nothing listens on port ${settings.port}, or a firewall rejects it`,
        {
          remedy:
            'start sshd there, or check the port. If it answered just now, wait: `ufw limit ssh` rejects for 30 s after six connections, and fail2ban for 10 minutes after five refused logins',
          ...detail,
        },
      ).problem;
    case 'ETIMEDOUT':
      return bad('timeout', `no answer from ${host}: packets are dropped or the host is down`, detail).problem;
    case 'EHOSTUNREACH':
    case 'EHOSTDOWN':
    case 'ENETUNREACH':
    case 'EADDRNOTAVAIL':
      return bad('unreachable', `${host} cannot be reached from this machine: ${text}`, {
        remedy: checkNetwork,
        ...detail,
      }).problem;
    case 'EACCES':
    case 'EPERM':
      return bad('unreachable', `this machine forbids the connection to ${host}: ${text}`, detail).problem;
    default:
      return protocolProblem(text, settings, step);
  }
}

/** The problem for a line that OpenSSH sends instead of its banner when it refuses a connection; undefined for any other line. */
export function refusalProblem(formatIntroduction: string, settings: HostSettings): Problem | undefined {
  const host = hostLabel(settings);
  if (formatIntroduction.startsWith('Not allowed at this time')) {
    return bad('closed', `sshd on ${host} refuses this address for now: too many logins from here failed`, {
      remedy:
        'correct the key or the password, and wait: sshd blocks this machine for 15 seconds to 10 minutes (PerSourcePenalties)',
      detail: safeMessage(formatIntroduction.trim()),
    }).problem;
  }
  if (formatIntroduction.startsWith('Exceeded MaxStartups')) {
    return bad('closed', `sshd on ${host} refuses more connections: too many have not logged in yet`, {
      remedy: 'try again in a minute; if that happens often, raise MaxStartups in its sshd_config',
      detail: safeMessage(formatIntroduction.trim()),
    }).problem;
  }
  return undefined;
}

/** The problem for a login that pam_nologin refuses while the host boots or shuts down. It passes, so pgaf soon tries again. */
export function passingRefusal(notice: string | undefined, settings: HostSettings): Problem | undefined {
  if (notice === undefined || !/going down|booting up|pam_nologin/i.test(notice)) return undefined;
  return bad('closed', `${hostLabel(settings)} allows no login now: ${safeMessage(notice)}`, {
    remedy: 'wait until it has booted: pgaf reconnects automatically',
  }).problem;
}

/** The problem for a server that has hung up during a login, with its own words; undefined if it has said nothing. */
export function noticeProblem(notice: string | undefined, settings: HostSettings): Problem | undefined {
  if (notice === undefined) return undefined;
  const message = `${hostLabel(settings)} does not let ${settings.user} in; it says: ${safeMessage(notice)}`;
  const fix = 'check that account, and the log of its sshd: sudo journalctl -u ssh';
  return passingRefusal(notice, settings) ?? bad('authentication', message, {remedy: fix}).problem;
}

/** The problem for a step of the connection that has timed out. */
export function timeoutProblem(settings: HostSettings, step: ConnectStep, milliseconds: number): Problem {
  const host = hostLabel(settings);
  const within = `within ${exactDuration(milliseconds / 1000)}`;
  switch (step) {
    case 'connect':
      return bad('timeout', `no answer from ${host} ${within}: packets are dropped or the host is down`, {
        remedy: checkNetwork,
      }).problem;
    case 'handshake':
      return bad(
        'timeout',
        `${host} accepts the connection, but its sshd does not answer ${within}: frozen, overloaded or no sshd`,
        {
          remedy: "check memory, disk and sshd on the machine's own console",
        },
      ).problem;
    case 'authenticate':
      return bad('timeout', `${host} does not answer the authentication ${within}`, {
        remedy: 'check the machine: a directory service (LDAP, PAM) or a disk that hangs can block logins',
      }).problem;
    case 'session':
      return lostProblem(settings, `it has sent nothing for ${exactDuration(milliseconds / 1000)}`, 'timeout');
  }
}

/** The problem for a connection that ended while it was in use. */
export function lostProblem(settings: HostSettings, how: string, kind: 'closed' | 'timeout' = 'closed'): Problem {
  return bad(kind, `the connection to ${hostLabel(settings)} is lost: ${how}`, {
    remedy: 'pgaf reconnects automatically, and shows the reason if that fails',
  }).problem;
}

/** The problem for a jump host that could not connect to the next host. `reason` is the code from RFC 4254. */
export function jumpProblem(jump: HostSettings, next: HostSettings, error: unknown): Problem {
  const words = safeMessage(errorText(error).replace(/^\(SSH\) Channel open failure: /, ''));
  const reason = typeof error === 'object' && error !== null && 'reason' in error ? error.reason : undefined;
  const message = `the jump host ${jump.name} cannot reach ${hostLabel(next)}: ${words}`;
  if (reason === 1) {
    return bad('unreachable', message, {
      remedy: `it refuses to forward: allow it in its sshd_config with AllowTcpForwarding or PermitOpen`,
    }).problem;
  }
  return bad(/refused/i.test(words) ? 'refused' : 'unreachable', message, {
    remedy: `try \`${commandOf(jump)}\` and from there the next host; the address is resolved on the jump host`,
  }).problem;
}

function protocolProblem(text: string, settings: HostSettings, step: ConnectStep): Problem {
  const host = hostLabel(settings);
  const detail = {detail: text};
  const unmatched = /no matching (.+)$/.exec(text)?.[1];
  if (unmatched !== undefined) {
    return bad('algorithms', `${host} and pgaf have no ${unmatched} in common`, {
      remedy:
        unmatched === 'host key format'
          ? 'the server has only host keys that pgaf cannot verify (certificates, security keys), or HostKeyAlgorithms excludes its keys'
          : 'allow one of the usual algorithms in the sshd_config of the server (curve25519-sha256, aes256-gcm, chacha20-poly1305)',
      ...detail,
    }).problem;
  }
  if (step === 'session') return lostProblem(settings, text === '' ? 'the other side closed it' : text);
  if (/lost before handshake|ECONNRESET|EPIPE|socket hang up|closed/i.test(text) || text === '') {
    return bad(
      'closed',
      `${host} closed the connection ${step === 'authenticate' ? 'during the authentication' : 'before the SSH handshake'}`,
      {
        remedy:
          step === 'authenticate'
            ? 'it may be shutting down or booting. Otherwise check the log of its sshd'
            : 'check the log of its sshd: too many connections (MaxStartups), a ban (fail2ban, PerSourcePenalties), or a firewall',
        ...detail,
      },
    ).problem;
  }
  return bad('closed', `${host} does not speak SSH as expected: ${text}`, {
    remedy: `check that sshd listens on port ${settings.port}`,
    ...detail,
  }).problem;
}

/** Unwraps the AggregateError that Node reports for a name with several addresses, and returns its first error. */
function innermost(error: unknown): unknown {
  return error instanceof AggregateError && error.errors.length > 0 ? innermost(error.errors[0]) : error;
}

function innermostText(error: unknown): string {
  return errorText(innermost(error));
}

function codeOf(error: unknown): unknown {
  const inner = innermost(error);
  return inner instanceof Error && 'code' in inner ? inner.code : undefined;
}
