import {spawn} from 'node:child_process';
import type {Agent, ClientRequest, IncomingMessage} from 'node:http';
import type {RequestOptions} from 'node:https';
import type {EnvironmentVariables} from '../../../config/receivers.ts';
import {errorCode} from '../../../outcome/outcome.ts';
import {type NamedProxy, proxyFor} from './proxy.ts';
import {secretParts, withReason} from './refusal.ts';

export type DeliveryFailure = {
  why: string;
  /** `refused`: the receiver rejects this content, so a retry is useless. `unanswered`: it has got the message, and may have passed it on. */
  kind?: 'refused' | 'unanswered';
  /** The receiver rejects the account or the address. Only a person can change that. */
  isPermanent?: true;
  /** The receiver has asked for a pause of this length. */
  retryAfterMs?: number;
};

/** Is asked when the connection to a receiver stands, and nothing is sent yet. If it says no, the attempt ends with `withheld`. */
export type SendingCheck = () => boolean;

export const withheld: DeliveryFailure = {why: 'was not sent the alert'};

/** A request with a JSON body, or a GET without one. `variables` may name a proxy. `secrets` are masked in the reason for a refusal. */
export type HttpRequest = {
  url: URL;
  body?: string;
  token?: string | undefined;
  secrets?: readonly string[];
  variables: EnvironmentVariables;
  maySend?: SendingCheck | undefined;
};

export const connectMs = 10_000;
/** How long a receiver may take once it has the message. */
export const usualAnswerMs = 30_000;
const longestRetryAfterMs = 3_600_000;
/** The limits for reading the reason of a refusal. */
const [reasonMs, longestAnswer] = [2000, 8192];

/** Runs a command that reads a document from its standard input. At the deadline it is killed with all of its children. */
export function runWith(
  [program = '', ...words]: readonly string[],
  document: string,
  variables: Readonly<Record<string, string>> = {},
  answerMs = usualAnswerMs,
): Promise<DeliveryFailure | undefined> {
  const {promise, resolve} = Promise.withResolvers<DeliveryFailure | undefined>();
  try {
    // With `detached`, the command and its children are a process group of their own.
    const child = spawn(program, words, {
      stdio: ['pipe', 'ignore', 'ignore'],
      env: {...process.env, ...variables},
      detached: true,
    });
    const deadline = setTimeout(() => {
      resolve({why: `did not end within ${answerMs / 1000} s`, kind: 'unanswered'});
      if (child.pid !== undefined) killGroup(child.pid);
    }, answerMs);
    child.on('error', error => resolve({why: `cannot be run: ${error.message}`}));
    child.on('close', code => {
      if (code === 0) resolve(undefined);
      else resolve({why: code === null ? 'was ended' : `ended with exit status ${code}`});
    });
    // Ignore write errors: the command does not have to read its standard input. It has none if pgaf is out of file descriptors.
    child.stdin?.on('error', () => undefined).end(document);
    return promise.finally(() => clearTimeout(deadline));
  } catch (error) {
    // Node throws some errors of a start instead of emitting them, such as ENOTDIR.
    return Promise.resolve({why: `cannot be run: ${errorCode(error) ?? 'a word of it is not valid'}`});
  }
}

function killGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The group has just ended, or it belongs to another user, as after sudo.
  }
}

/** Calls an http or https URL. A failure contains no part of the address. Redirects are not followed, because the body is meant only for this address. */
export async function call(
  {url, body, token, secrets = secretParts(url), variables, maySend}: HttpRequest,
  answerMs = usualAnswerMs,
): Promise<DeliveryFailure | undefined> {
  const proxy = proxyFor(url, variables);
  if (!proxy.ok) return {why: `cannot be reached: ${proxy.problem.message}`};
  const unreached = `cannot be reached${proxy.value === undefined ? '' : ` through the proxy of ${proxy.value.variable}`}`;
  const open: (to: URL, options: RequestOptions) => ClientRequest =
    url.protocol === 'https:' ? (await import('node:https')).request : (await import('node:http')).request;
  const {promise, resolve} = Promise.withResolvers<DeliveryFailure | undefined>();
  const ending = new AbortController();
  // Until the request has its socket, only the signal can end a connection to a proxy.
  let end = () => ending.abort();
  const failAfter = (ms: number, failure: DeliveryFailure) => setTimeout(() => resolve(failure), ms).unref();
  let deadline = failAfter(connectMs, {why: `${unreached} within ${connectMs / 1000} s`});
  const headers = {
    'user-agent': 'pgaf',
    ...(body === undefined ? {} : {'content-type': 'application/json', 'content-length': Buffer.byteLength(body)}),
    ...(token === undefined ? {} : {authorization: `Bearer ${token}`}),
  };
  const fail = (error: unknown) => {
    if (error instanceof Error && 'statusCode' in error)
      return resolve({why: `${unreached}: the proxy answered with status ${error.statusCode}`});
    // The message of an error may name the host, which can be a secret too.
    const code = errorCode(error) ?? 'the URL or the response is not valid';
    const advice = /SELF_SIGNED|UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)/.test(code)
      ? '. For a private CA, set NODE_EXTRA_CA_CERTS to the file with its certificate'
      : '';
    resolve({why: `${unreached}: ${code}${advice}`});
  };
  try {
    const agent = proxy.value !== undefined && (await agentThrough(proxy.value, url, ending.signal));
    const request = open(url, {method: body === undefined ? 'GET' : 'POST', headers, signal: ending.signal, agent});
    request.on('socket', socket => {
      // A server that does not answer must not keep pgaf from exiting.
      socket.unref();
      end = () => void request.destroy();
      const ask = () => {
        if (maySend?.() !== false) return;
        resolve(withheld);
        socket.destroy();
      };
      // The request waits for the same event to be written.
      if (socket.connecting) socket.prependOnceListener('connect', ask);
      else ask();
    });
    request.on('finish', () => {
      clearTimeout(deadline);
      deadline = failAfter(answerMs, {why: `did not answer within ${answerMs / 1000} s`, kind: 'unanswered'});
    });
    request.on('response', response => {
      const failure = failureOf(response);
      response.on('error', () => resolve(failure));
      if (failure === undefined || (response.statusCode ?? 0) < 400) return resolve(failure);
      clearTimeout(deadline);
      deadline = failAfter(reasonMs, failure);
      let answer = '';
      response.setEncoding('utf8').on('data', (chunk: string) => {
        answer += chunk;
        if (answer.length > longestAnswer) resolve(failure);
      });
      response.on('end', () => resolve({...failure, why: withReason(failure.why, answer, secrets)}));
    });
    request.on('error', fail);
    request.end(body);
  } catch (error) {
    fail(error);
  }
  return promise.finally(() => {
    clearTimeout(deadline);
    end();
  });
}

async function agentThrough({url: {href}}: NamedProxy, url: URL, signal: AbortSignal): Promise<Agent> {
  const {Agent: Base}: {Agent: typeof Agent} = await (url.protocol === 'https:'
    ? import('node:https')
    : import('node:http'));
  // Node does not end a tunnel that is still being opened when its request is aborted.
  return new (class extends Base {
    override createConnection(...words: Parameters<Agent['createConnection']>) {
      const socket = super.createConnection(...words);
      signal.addEventListener('abort', () => socket?.destroy());
      return socket;
    }
  })({proxyEnv: {http_proxy: href, https_proxy: href}});
}

function failureOf({statusCode: status = 0, headers}: IncomingMessage): DeliveryFailure | undefined {
  if (status >= 200 && status < 300) return undefined;
  if (status >= 300 && status < 400)
    return {
      why: `answered with a redirect (${status}), which pgaf does not follow: configure the URL that it leads to`,
    };
  const why = `answered with status ${status}`;
  if ([400, 413, 422].includes(status)) return {why, kind: 'refused'};
  if ([401, 403, 404, 410].includes(status) && headers['retry-after'] === undefined) return {why, isPermanent: true};
  // Retry-After is a number of seconds or a date (RFC 9110, 10.2.3). A date is by the clock of the receiver.
  const {'retry-after': after = '', date} = headers;
  const ms = /^[\d.]+$/.test(after) ? Number(after) * 1000 : Date.parse(after) - (Date.parse(date ?? '') || Date.now());
  return ms > 0 ? {why, retryAfterMs: Math.min(ms, longestRetryAfterMs)} : {why};
}
