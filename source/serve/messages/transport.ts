import {spawn} from 'node:child_process';
import type {ClientRequest, RequestOptions} from 'node:http';

/** The reason why a delivery failed. `isFinal` means that the receiver rejects this content, so a retry is useless. */
export type DeliveryFailure = {why: string; isFinal?: boolean};

/** A request with a JSON body, or a GET without one. */
export type Call = {url: URL; body?: string; token?: string | undefined};

const commandMs = 30_000;
const callMs = 10_000;

/** Runs a command that reads a document from its standard input. */
export function runWith(
  [program = '', ...words]: readonly string[],
  document: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<DeliveryFailure | undefined> {
  const {promise, resolve} = Promise.withResolvers<DeliveryFailure | undefined>();
  const child = spawn(program, words, {
    stdio: ['pipe', 'ignore', 'ignore'],
    env: {...process.env, ...variables},
    ...{timeout: commandMs, killSignal: 'SIGKILL'},
  });
  child.on('error', error => resolve({why: `cannot be run: ${error.message}`}));
  child.on('close', code => {
    if (code === 0) resolve(undefined);
    else resolve({why: code === null ? 'was ended' : `ended with exit status ${code}`});
  });
  // Ignore write errors: the command does not have to read its standard input.
  child.stdin.on('error', () => undefined);
  child.stdin.end(document);
  return promise;
}

/** Calls an http or https address. A failure contains no part of the address. Redirects are not followed, because the body is meant only for this address. */
export async function call({url, body, token}: Call, deadlineMs = callMs): Promise<DeliveryFailure | undefined> {
  const open: (to: URL, options: RequestOptions) => ClientRequest =
    url.protocol === 'https:' ? (await import('node:https')).request : (await import('node:http')).request;
  const {promise, resolve} = Promise.withResolvers<DeliveryFailure | undefined>();
  const signal = AbortSignal.timeout(deadlineMs);
  const headers = {
    ...(body === undefined ? {} : {'content-type': 'application/json', 'content-length': Buffer.byteLength(body)}),
    ...(token === undefined ? {} : {authorization: `Bearer ${token}`}),
  };
  const fail = (error: unknown) => {
    // The message of an error may name the host, which can be a secret too.
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'the address is not valid';
    resolve({why: signal.aborted ? `did not answer within ${deadlineMs / 1000} s` : `cannot be reached: ${code}`});
  };
  try {
    const request = open(url, {method: body === undefined ? 'GET' : 'POST', headers, agent: false, signal});
    // A server that does not answer must not keep pgaf from exiting.
    request.on('socket', socket => socket.unref());
    request.on('response', response => {
      resolve(failureOf(response.statusCode ?? 0));
      response.on('error', () => undefined);
      response.destroy();
    });
    request.on('error', fail);
    request.end(body);
  } catch (error) {
    fail(error);
  }
  return promise;
}

function failureOf(status: number): DeliveryFailure | undefined {
  if (status >= 200 && status < 300) return undefined;
  if (status >= 300 && status < 400)
    return {
      why: `answered with a redirect (${status}), which pgaf does not follow: configure the address that it leads to`,
    };
  return {why: `answered with status ${status}`, isFinal: status === 413 || status === 422};
}

/** The pause after this many failures in a row. A command waits longer, because each attempt may have done half of its work. */
export function retryMs(failures: number, isCommand: boolean): number {
  return Math.min(isCommand ? 300_000 : 15_000, 1000 * 2 ** (failures - 1));
}
