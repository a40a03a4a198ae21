import {logReasons} from '../cluster/analysis/nodes/log-reasons.ts';
import {serverFaultOf} from '../cluster/application/logged-error.ts';
import type {FindingCode} from '../cluster/codes/finding-code.ts';
import {type StatementError, statementErrors} from '../cluster/codes/statement-errors.ts';
import {type ConnectionError, driverErrors, serverRefusals} from './connection-errors.ts';
import {codeNamed, explainedCodes} from './explained-codes.ts';
import type {ExplainedCode} from './findings-page.ts';
import {nodeErrors, unknownNodeError} from './node-errors.ts';

type ErrorText = {message: string; code: FindingCode};

/** What an application hears. The rules of these findings measure the condition, so they have no pattern. A word in capitals stands for a name. */
export const ofClients: readonly ErrorText[] = [
  {message: 'sorry, too many clients already', code: 'connections'},
  {message: 'remaining connection slots are reserved', code: 'connections'},
  {message: 'cannot execute NAME in a read-only transaction', code: 'read-only'},
  {message: 'password authentication failed for user "NAME"', code: 'logins-refused'},
  {message: 'no pg_hba.conf entry for host "ADDRESS"', code: 'logins-refused'},
  {message: 'canceling statement due to lock timeout', code: 'lock-waits'},
  {message: 'No space left on device', code: 'R32'},
  {message: 'to avoid wraparound data loss', code: 'wraparound'},
  {message: 'nextval: reached maximum value of sequence', code: 'sequence-runs-out'},
  {message: 'certificate has expired', code: 'certificate-expires'},
  {message: 'terminating connection because of crash of another server process', code: 'crashed'},
  {message: 'the database system is in recovery mode', code: 'crashed'},
  {message: 'canceling wait for synchronous replication', code: 'R03'},
  {message: 'query_wait_timeout', code: 'pool-stopped'},
];

export type ErrorExplanation = ConnectionError | StatementError | ExplainedCode;

/** The best one first. `isGuess`: pgaf does not know the message, and these only share its words. */
export type ErrorAnswer = {explanations: readonly ErrorExplanation[]; isGuess: boolean};

/** The heading of a line of pg_autoctl, and the programs, roles and connections that only the nodes have. */
const ofCluster =
  /\d\d:\d\d:\d\d \d+ (?:FATAL|ERROR|WARN|INFO) |Monitor ERROR|pgautofailover[_.]|autoctl_node|pg_auto_failover|pg_autoctl|pg_rewind|pg_basebackup|the primary server|replication connection/;

/** Explains a pasted error, with whatever a driver or a log has put around it. A node and an application can get the same error, but their fixes differ. */
export function explainError(pasted: string): ErrorAnswer {
  const text = pasted.slice(0, 20_000).replaceAll(/\\[nt]|\s+/g, ' ');
  const [messages, states] = [possibleMessages(pasted), possibleStates(text)];
  const reasons = codes(logReasons.filter(({pattern}) => patternOf(pattern.source).test(text)));
  const isFault =
    messages.some(message => serverFaultOf({text: message, severity: 'ERROR'}) !== undefined) ||
    [...states].some(sqlState => serverFaultOf({text: '', severity: 'ERROR', sqlState}) !== undefined);
  const conditions = codes([
    ...ofClients.filter(({message}) => patternOf(message).test(text)),
    ...(isFault ? [{code: 'server-error'}] : []),
  ]);
  const ofNodes = codes(nodeErrors.flatMap(([code, words]) => (new RegExp(words, 'i').test(text) ? {code} : [])));
  if (ofCluster.test(text) || ofNodes.length > 0) {
    const all = [...new Set([...reasons, ...conditions, ...ofNodes])];
    return {explanations: all.length > 0 ? all : [unknownNodeError], isGuess: false};
  }
  // For a client, the message decides, then its SQLSTATE, and then the driver's words.
  const hasWords = ({words}: ConnectionError) => words.some(each => new RegExp(each, 'i').test(text));
  const hasState = ({states: own = {}}: ConnectionError | StatementError) =>
    Object.entries(own).some(([state, name]) => states.has(state) || states.has(name.replaceAll('_', '')));
  const refusals = serverRefusals.filter(hasWords);
  const byMessage = [
    ...(refusals.length > 0 ? refusals : reasons),
    ...statementErrors.filter(({words}) => messages.some(message => words.test(message))),
    ...conditions,
  ];
  const byState = [...statementErrors, ...serverRefusals].filter(hasState);
  // A server sends no client a message of the severity LOG.
  const ofDriver = /\bLOG: /.test(text)
    ? [[unknownNodeError]]
    : [driverErrors.filter(hasWords), driverErrors.filter(hasState)];
  const known = [byMessage, byState.filter(each => !isOneOfMany(each)), ...ofDriver].find(each => each.length > 0);
  return {explanations: [...new Set(known ?? [...byState, ...guesses(text)])], isGuess: known === undefined};
}

function codes(all: readonly {code: string}[]): readonly ExplainedCode[] {
  return all.flatMap(({code}) => codeNamed(code) ?? []);
}

/** These SQLSTATEs stand for many errors, and pgaf knows only one of each. */
const broadStates = ['0A000', '42P10', '53400', '54000', '55000'];

function isOneOfMany({states = {}}: ConnectionError | StatementError): boolean {
  return broadStates.some(state => state in states);
}

/** A message of PostgreSQL begins a line, or follows a label, a bracket or a quote. */
function possibleMessages(pasted: string): readonly string[] {
  return pasted
    .slice(0, 20_000)
    .split('\n')
    .flatMap(line =>
      [...line.matchAll(/(?:^|[:=\])("'`]| - )\s*(?=[a-z])/gi)].map(start =>
        line.slice(start.index + start[0].length).slice(0, 500),
      ),
    );
}

/**
 * The SQLSTATEs of a text, and its words in the form of condition names, such as `uniqueviolation` for a class UniqueViolationError. Five digits alone
 * may be a port or a process ID.
 */
function possibleStates(text: string): ReadonlySet<string> {
  const states = text.matchAll(
    /(?:^|(?:state|code|error|fatal|exception)\W{1,6}|\w \(|\): )(\d{5})\b|\b((?=\d*[A-Z])[\dA-Z]{5})\b/gi,
  );
  const names = (text.match(/\b(?:[a-z]+(?:_[a-z]+)+|(?:[A-Z]+[a-z]+){2,})\b/g) ?? []).flatMap(word => {
    const name = word.replaceAll('_', '').toLowerCase();
    // SyntaxError is also a class of several languages.
    return word === 'SyntaxError' ? [] : [name, name.replace(/error$/, '')];
  });
  return new Set([...[...states].map(([, digits, mixed = '']) => digits ?? mixed.toUpperCase()), ...names]);
}

/** A shell may have removed the quotes. */
function patternOf(message: string): RegExp {
  return new RegExp(message.replaceAll(/\b(?:NAME|ADDRESS)\b/g, '.*').replaceAll('"', '"?'), 'i');
}

function searchTerms(text: string): readonly string[] {
  return text.toLowerCase().match(/[a-z_][\w.]*\w|[a-z]/g) ?? [];
}

/** The known messages and the explanations that have all words of the text, and then those for which it has a telling word. */
function guesses(text: string): readonly ErrorExplanation[] {
  const words = searchTerms(text);
  const hasAll = (other: string) => {
    const present = new Set(searchTerms(other));
    return words.length > 0 && words.every(word => present.has(word));
  };
  return [
    ...[...serverRefusals, ...driverErrors].filter(each => each.words.some(({source}) => hasAll(source))),
    ...codes(logReasons.filter(({pattern}) => hasAll(pattern.source))),
    ...codes(ofClients.filter(({message}) => hasAll(message))),
    ...statementErrors.filter(each => hasAll(each.words.source)),
    ...explainedCodes().filter(({name, meaning, effect}) => hasAll(`${name} ${meaning} ${effect}`)),
    ...driverErrors.filter(({hint}) => hint?.test(text)),
  ];
}
