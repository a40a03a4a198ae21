import {spawn} from 'node:child_process';
import type {ClientRequest, RequestOptions} from 'node:http';
import type {Assessment} from '../../cluster/assessment.ts';
import {bad, type Problem} from '../../cluster/problem.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {statusDocument} from '../../cluster/status-document.ts';
import type {ChangeReceiver} from '../../config/configuration.ts';

/** One assessed snapshot. */
type Look = {snapshot: Snapshot; assessment: Assessment; now: number};

/** A command or URL that is notified of changes. `name` contains no secrets. `deliver` resolves with an error text to print after the name. */
type Receiver = {
  name: string;
  /** The most calls that run at once, so that a flapping cluster cannot fill this machine with processes. */
  atOnce: number;
  deliver(look: Look): Promise<string | undefined>;
};

const commandMs = 30_000;
const postMs = 10_000;
/** The most changes that wait for a slow receiver. Beyond that, the oldest are dropped. */
const mostWaiting = 20;

/**
 * Returns a function that takes every assessed snapshot. When the verdict has changed, it passes the document of `pgaf status --json` to the
 * receiver. It calls `tell` when that fails, and again only when it fails for another reason or after a success.
 */
export function changeHook(
  receiver: ChangeReceiver,
  tell: (problem: Problem) => void,
  environment: Readonly<Record<string, string | undefined>> = process.env,
): (look: Look) => void {
  const {name, atOnce, deliver} = receiverOf(receiver, environment);
  const waiting: Look[] = [];
  let before: string | undefined;
  let running = 0;
  let told: string | undefined;

  const next = async () => {
    if (running >= atOnce) return;
    const look = waiting.shift();
    if (look === undefined) return;
    running += 1;
    const why = await deliver(look);
    running -= 1;
    if (why !== undefined && why !== told) tell(bad('command-failed', `onChange: ${name} ${why}`).problem);
    told = why;
    void next();
  };
  return look => {
    const {level, writable, primary} = look.assessment.verdict;
    const verdict = `${level} ${writable} ${primary}`;
    // The first known verdict does not count as a change.
    const isChange = before !== undefined && before !== verdict;
    if (before !== undefined || level !== 'unknown') before = verdict;
    if (!isChange) return;
    waiting.push(look);
    if (waiting.length > mostWaiting) waiting.shift();
    void next();
  };
}

function receiverOf(receiver: ChangeReceiver, environment: Readonly<Record<string, string | undefined>>): Receiver {
  if (typeof receiver === 'string') return receiverAt(receiver);
  if (!('environment' in receiver)) {
    const [program = ''] = receiver;
    return {name: program, atOnce: 3, deliver: look => runWith(receiver, documentOf(look))};
  }
  const address = environment[receiver.environment] ?? '';
  if (/^https?:$/.test(URL.parse(address)?.protocol ?? '')) return receiverAt(address);
  const why = address === '' ? 'is not set' : 'has no http or https address in it';
  return {name: `the variable ${receiver.environment}`, atOnce: 1, deliver: async () => why};
}

/** A receiver that posts to a URL. It sends one document at a time, so that the documents arrive in order. */
function receiverAt(address: string): Receiver {
  const url = new URL(address);
  // Use only the origin as the name, because the path of a webhook URL is often a secret.
  return {name: url.origin, atOnce: 1, deliver: look => postJson(url, postOf(look), postMs)};
}

function documentOf({snapshot, assessment, now}: Look): string {
  return `${JSON.stringify(statusDocument(snapshot, assessment, now))}\n`;
}

/** The body of the POST request: the status document, plus a `text` field that chat programs display. */
function postOf({snapshot, assessment, now}: Look): string {
  const {level, summary} = assessment.verdict;
  const text = `${snapshot.cluster.name}: ${level.toUpperCase()}. ${summary}`;
  return JSON.stringify({text, ...statusDocument(snapshot, assessment, now)});
}

/** Runs a command that reads the document from its standard input. */
function runWith([program = '', ...words]: readonly string[], document: string): Promise<string | undefined> {
  const {promise, resolve} = Promise.withResolvers<string | undefined>();
  const child = spawn(program, words, {stdio: ['pipe', 'ignore', 'ignore'], timeout: commandMs});
  child.on('error', error => resolve(`cannot be run: ${error.message}`));
  child.on('close', code => {
    if (code === 0) resolve(undefined);
    else resolve(code === null ? 'was ended' : `ended with exit status ${code}`);
  });
  // Ignore write errors: the command does not have to read its standard input.
  child.stdin.on('error', () => undefined);
  child.stdin.end(document);
  return promise;
}

/**
 * Posts a document to an http or https address. Resolves with an error text to print after the address, or with undefined on success. Redirects are not
 * followed, because the document is meant only for this address.
 */
export async function postJson(address: URL, document: string, deadlineMs: number): Promise<string | undefined> {
  const open: (to: URL, options: RequestOptions) => ClientRequest =
    address.protocol === 'https:' ? (await import('node:https')).request : (await import('node:http')).request;
  const {promise, resolve} = Promise.withResolvers<string | undefined>();
  const signal = AbortSignal.timeout(deadlineMs);
  const headers = {'content-type': 'application/json', 'content-length': Buffer.byteLength(document)};
  const request = open(address, {method: 'POST', headers, agent: false, signal});
  // A server that does not answer must not keep pgaf from exiting.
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
