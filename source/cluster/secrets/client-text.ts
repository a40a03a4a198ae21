import {plainText} from '../../text/safe-line.ts';
import {isOfServer, type LoggedError, serverFaultOf} from '../application/logged-error.ts';
import type {AssessedSnapshot} from '../assess.ts';
import {latest} from '../sample.ts';
import type {Snapshot} from '../snapshot.ts';

/* The one filter for all that leaves this machine: alerts, `/status`, reports and support bundles. */

/** A text of a log, and what another machine may learn of it. */
type Replacement = readonly [logged: string, told: string];

/**
 * An assessment for a message that leaves this machine. The errors that clients have caused lose all that a client may have written, because that may
 * be the value of a row. Statements are left out. The verdict and the findings stay the same otherwise.
 */
export function withoutClientText(assessed: AssessedSnapshot): AssessedSnapshot {
  const replacements = replacementsIn(assessed.snapshot).toSorted(([one], [other]) => other.length - one.length);
  if (replacements.length === 0) return assessed;
  // A finding quotes a log after a colon. One pass replaces all texts, so that none is found again inside another one.
  const told = new Map(replacements.map(([logged, text]) => [plainText(logged), text]));
  const quotes = new RegExp(`(?<=: )(?:${[...told.keys()].map(RegExp.escape).join('|')})(?!\\w)`, 'g');
  const clean = (text: string) => text.replaceAll(quotes, logged => told.get(logged) ?? '…');
  const {verdict, findings} = assessed.assessment;
  return {
    ...assessed,
    assessment: {
      ...assessed.assessment,
      verdict: {...verdict, summary: clean(verdict.summary)},
      findings: findings.map(({fix: _fix, ...finding}) => ({
        ...finding,
        title: clean(finding.title),
        evidence: finding.evidence.map(clean),
        remedy: clean(finding.remedy),
      })),
    },
  };
}

/** The same for the JSON that was made of a snapshot, such as a line of a recording. */
export function jsonWithoutClientText(json: string, snapshot: Snapshot): string {
  const told = new Map<unknown, string>(replacementsIn(snapshot));
  return told.size === 0 ? json : JSON.stringify(JSON.parse(json), (_key, value: unknown) => told.get(value) ?? value);
}

function replacementsIn({hosts}: Snapshot): readonly Replacement[] {
  return hosts.flatMap(({seldom, load, routerTraffic}) => {
    const {statements = [], changes = []} = latest(load)?.value ?? {};
    const ofLoad = [...statements, ...changes].map(({text = ''}): Replacement => [text, '…']);
    const {errors = [], counters = []} = latest(seldom)?.value.clients ?? {};
    const ofVacuum = counters
      .flatMap(({vacuumFailure}) => vacuumFailure?.error ?? [])
      .filter(text => serverFaultOf({text, severity: 'ERROR'}) === undefined)
      .map((text): Replacement => [text, formatClientMessage(text)]);
    const ofPool = latest(routerTraffic)?.value.errors ?? [];
    return [...[...errors, ...ofPool].flatMap(ofError), ...ofVacuum, ...ofLoad].filter(([logged]) => logged !== '');
  });
}

function ofError(error: LoggedError): readonly Replacement[] {
  const {text, shape, detail = '', hint = '', statement = ''} = error;
  if (isOfServer(error))
    return [
      [detail, formatClientMessage(detail)],
      [statement, '…'],
    ];
  return [
    [detail, '…'],
    [hint, '…'],
    [statement, '…'],
    [shape, toldMessage(error)],
    [text, toldMessage(error)],
  ];
}

/** What another machine may learn of the message of an error. */
export function toldMessage(error: Parameters<typeof serverFaultOf>[0]): string {
  if (error.isRaised === true) return 'an error that a function of the application raises';
  return serverFaultOf(error) === undefined ? formatClientMessage(error.text) : error.text;
}

/** PostgreSQL does not escape a quote in a value, so all between the first and the last quote counts as one value. So does all after a colon. */
function formatClientMessage(message: string): string {
  const [start = ''] = message.split(/["']|: /, 1);
  const rest = message.slice(start.length);
  const words = start.replaceAll(/\S*[\d@]\S*/g, '…');
  if (rest === '') return words;
  if (rest.startsWith(':')) return `${words}: …`;
  const [, ...parts] = rest.split(rest.charAt(0));
  // With an odd number of quotes, the log has cut the value, and the end of the message is a part of it.
  const end = parts.length % 2 === 0 ? /^(?: [a-z-]+)*/.exec(parts.at(-1) ?? '')?.[0] : undefined;
  return `${words}"…"${end ?? ''}`;
}
