import type {ClientRequest, RequestOptions} from 'node:http';

/**
 * Posts a document to an http or https address. Resolves with why that failed, in words that follow the name of the address; undefined: it was
 * taken. No redirect is followed: the document is for this address only.
 */
export async function postJson(address: URL, document: string, deadlineMs: number): Promise<string | undefined> {
  const open: (to: URL, options: RequestOptions) => ClientRequest =
    address.protocol === 'https:' ? (await import('node:https')).request : (await import('node:http')).request;
  const {promise, resolve} = Promise.withResolvers<string | undefined>();
  const signal = AbortSignal.timeout(deadlineMs);
  const headers = {'content-type': 'application/json', 'content-length': Buffer.byteLength(document)};
  const request = open(address, {method: 'POST', headers, agent: false, signal});
  // An address that does not answer must not hold a person who leaves.
  request.on('socket', socket => socket.unref());
  request.on('response', response => {
    resolve(complaint(response.statusCode ?? 0));
    response.on('error', () => undefined);
    response.destroy();
  });
  request.on('error', error =>
    resolve(signal.aborted ? `did not answer within ${deadlineMs / 1000} s` : `cannot be reached: ${error.message}`),
  );
  request.end(document);
  return promise;
}

function complaint(status: number): string | undefined {
  if (status >= 200 && status < 300) return undefined;
  if (status >= 300 && status < 400)
    return `answered with a redirect (${status}), which pgaf does not follow: configure the address that it leads to`;
  return `answered with status ${status}`;
}
