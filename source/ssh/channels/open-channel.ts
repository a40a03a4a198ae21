import type {PseudoTtyOptions} from 'ssh2';
import {bad, errorText, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {exactDuration} from '../../text/duration.ts';
import {safeMessage} from '../../text/safe-line.ts';
import type {RemoteProcess, SshSession} from '../host-connection.ts';
import {hostLabel} from '../host-settings.ts';
import {lostProblem} from '../transport/connect-problem.ts';
import type {SshConnection} from '../transport/connection.ts';
import {whenClosed} from '../transport/when-closed.ts';
import type {TunnelChannel} from './channels.ts';
import {lineForLoginShell} from './login-shell.ts';
import {remoteProcess} from './remote-process.ts';

/** Why no session could be opened. `limit` means that the server has too many sessions, so waiting or a second connection may help. */
type SessionRefusal = {limit: boolean; problem: Problem};

/** Starts a /bin/sh script in a new SSH session, on a terminal if requested. A session that opens after the signal has aborted is closed. */
export function execute(
  connection: SshConnection,
  script: string,
  signal: AbortSignal,
  pty?: PseudoTtyOptions,
): Promise<
  {ok: true; closed: Promise<void>; process: RemoteProcess & SshSession} | {ok: false; refusal: SessionRefusal}
> {
  return new Promise(resolve => {
    const stopWaiting = () => {
      signal.removeEventListener('abort', giveUp);
      forget();
    };
    const refuse = (limit: boolean, problem: Problem) => {
      stopWaiting();
      resolve({ok: false, refusal: {limit, problem}});
    };
    const giveUp = () => refuse(false, startTimeout(connection));
    const forget = whenClosed(connection, problem => refuse(false, problem));
    signal.addEventListener('abort', giveUp);
    try {
      connection.client.exec(
        lineForLoginShell(script, pty !== undefined),
        pty === undefined ? {} : {pty},
        (error, channel) => {
          if (error !== undefined) {
            const refused = 'reason' in error && typeof error.reason === 'number';
            return refuse(refused, refused ? sessionLimit(connection, error) : notStarted(connection, error));
          }
          // Add the listeners at once, because the end of the command may arrive in the same packet as its start.
          const closed = new Promise<void>(over => void channel.once('close', () => over()));
          const process = remoteProcess(channel, connection, pty !== undefined);
          stopWaiting();
          if (signal.aborted) process.close();
          resolve({ok: true, closed, process});
        },
      );
    } catch (error) {
      refuse(false, lostProblem(connection.settings, errorText(error)));
    }
  });
}

/** Opens a tunnel from the SSH host to another address. A channel that opens after the deadline is closed. */
export function openTunnel(
  connection: SshConnection,
  host: string,
  port: number,
  deadlineMs: number,
): Promise<Outcome<TunnelChannel>> {
  return new Promise(resolve => {
    let late = false;
    const timer = setTimeout(() => {
      late = true;
      resolve(
        bad(
          'timeout',
          `${connection.settings.name} gets no answer from ${host}:${port} within ${exactDuration(deadlineMs / 1000)}`,
          {
            remedy: 'check that the address is right as seen from that host, and the firewalls in between',
          },
        ),
      );
    }, deadlineMs);
    const give = (outcome: Outcome<TunnelChannel>) => {
      clearTimeout(timer);
      forget();
      resolve(outcome);
    };
    const forget = whenClosed(connection, problem => give({ok: false, problem}));
    try {
      connection.client.forwardOut('127.0.0.1', 0, host, port, (error, channel) => {
        if (error !== undefined) return give({ok: false, problem: tunnelProblem(connection, host, port, error)});
        if (!late) return give(good(channel));
        channel.close();
        channel.resume();
      });
    } catch (error) {
      give({ok: false, problem: lostProblem(connection.settings, errorText(error))});
    }
  });
}

export function sessionLimit({settings}: SshConnection, error?: Error): Problem {
  return bad('session-limit', `${hostLabel(settings)} allows no further session`, {
    remedy: 'raise MaxSessions in its sshd_config (10 is the default), or close a log or shell',
    ...(error === undefined ? {} : {detail: safeMessage(error.message)}),
  }).problem;
}

export function startTimeout({settings}: SshConnection): Problem {
  return bad('timeout', `${hostLabel(settings)} did not start the command in time`, {
    remedy: 'look at that host: it is overloaded or frozen, or its network is slow',
  }).problem;
}

function notStarted({settings}: SshConnection, error: Error): Problem {
  return bad('command-failed', `${hostLabel(settings)} does not start commands: ${safeMessage(error.message)}`, {
    remedy: 'check that the user has a login shell there and may run commands (ForceCommand, authorized_keys)',
  }).problem;
}

function tunnelProblem({settings}: SshConnection, host: string, port: number, error: Error): Problem {
  const words = safeMessage(error.message.replace(/^\(SSH\) Channel open failure: /, ''));
  const detail = {detail: safeMessage(error.message)};
  if ('reason' in error && error.reason === 1) {
    return bad('unreachable', `${hostLabel(settings)} forbids the tunnel to ${host}:${port}`, {
      remedy: 'allow it in its sshd_config: AllowTcpForwarding yes (or local), PermitOpen',
      ...detail,
    }).problem;
  }
  if (/refused/i.test(words)) {
    return bad('refused', `nothing listens on ${host}:${port}, seen from ${settings.name}`, {
      remedy: 'check the address and that the service is up',
      ...detail,
    }).problem;
  }
  const kind = /timed out/i.test(words) ? 'timeout' : 'unreachable';
  return bad(kind, `${settings.name} cannot reach ${host}:${port}: ${words}`, detail).problem;
}
