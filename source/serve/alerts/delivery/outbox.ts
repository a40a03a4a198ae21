import * as z from 'zod';
import type {AssessedSnapshot} from '../../../cluster/assess.ts';
import type {FormerLeaderStatus} from '../../../cluster/readings/containers/watcher-reading.ts';
import {duration} from '../../../text/duration.ts';
import {type Alert, type AlertDraft, alertSchema, consoleLabel, draftThread, plainLine, repeated} from '../alert.ts';
import {isIsolated} from '../isolation.ts';
import {verdictLine, withoutOldVerdict} from '../wording.ts';

/** The messages that some receiver still lacks, oldest first. Messages about ongoing problems stay too, for receivers that are added later. */
export const outboxSchema = z.array(
  z.object({
    message: alertSchema,
    decidedAt: z.number(),
    deliveredTo: z.array(z.string()),
    /** The receivers that have got any message of this thread. Earlier versions did not note them. */
    heardBy: z.array(z.string()).optional(),
    /** The receivers that have got an urgent message about this outage. */
    woken: z.array(z.string()).optional(),
    isRepeated: z.boolean().optional(),
  }),
);

export type Outbox = z.infer<typeof outboxSchema>;
export type OutboxEntry = Outbox[number];

/** An undelivered message about a problem that is over is dropped after this time, or when too many such messages wait. */
const outdatedMs = 24 * 3_600_000;
const mostClosed = 20;
const mostEnds = 100;
/** A message that is delivered later than this also says how the cluster is now. */
const lateMs = 10_000;

/** Adds a message for all receivers except `skipped`. It replaces the earlier one of its thread, so each message has to make sense alone. */
export function withAlert(
  outbox: Outbox,
  message: Alert,
  at: number,
  {skipped = [], wakesAgain = false}: {skipped?: readonly string[]; wakesAgain?: boolean | undefined} = {},
): Outbox {
  const earlier = outbox.find(each => each.message.thread === message.thread);
  const heardBy = earlier === undefined ? [] : earlier.heardBy;
  const woken = message.urgency === 'urgent' && !wakesAgain ? earlier?.woken : undefined;
  const others = outbox.filter(each => each !== earlier);
  return [...others, {message, decidedAt: at, deliveredTo: [...skipped], heardBy, woken}];
}

/** The receivers that have certainly got no message of a thread. */
export function strangersTo(outbox: Outbox, thread: string, receivers: readonly string[]): readonly string[] {
  const entry = outbox.find(({message}) => message.thread === thread);
  return receivers.filter(key => entry === undefined || entry.heardBy?.includes(key) === false);
}

/** The name of the cluster in the thread of a draft. A thread keeps the name with which it began, also after a rename. */
export function nameInThread(outbox: Outbox, {thread}: AlertDraft): string | undefined {
  const known = outbox.find(({message}) => message.thread.endsWith(`/${thread}`));
  return known?.message.thread.slice(0, -thread.length - 1);
}

/** Notes the end of a delivery. A newer message may have replaced this one while it was under way. */
export function withDelivery(
  outbox: Outbox,
  {id, thread, urgency}: Alert,
  receiver: string,
  isAccepted: boolean,
): Outbox {
  const including = (keys: readonly string[] = []) => [...new Set([...keys, receiver])];
  return outbox.map(each => {
    if (each.message.thread !== thread) return each;
    const hasWoken = isAccepted && urgency === 'urgent' && each.message.urgency === 'urgent';
    return {
      ...each,
      deliveredTo: each.message.id === id ? including(each.deliveredTo) : each.deliveredTo,
      heardBy: each.heardBy && including(each.heardBy),
      woken: hasWoken ? including(each.woken) : each.woken,
    };
  });
}

/** Makes a message due again for all receivers. For those that an outage has woken already, it is a reminder. */
export function dueAgain(letter: OutboxEntry, now: number): OutboxEntry {
  const {message, woken = []} = letter;
  return {
    ...letter,
    message: repeated(woken.length > 0 ? {...message, kind: 'reminder'} : message, now),
    deliveredTo: [],
    isRepeated: true,
  };
}

/** An outage wakes each receiver once. What pgaf learns about it later arrives as an ordinary message, until a reminder is due. */
export function forReceiver(letter: OutboxEntry, receiver: string): OutboxEntry {
  const {message, woken = []} = letter;
  if (message.kind === 'reminder' || !woken.includes(receiver)) return letter;
  return {...letter, message: {...message, urgency: 'normal'}};
}

/** Makes each message due again that a former leader may have followed with one of another urgency. The new time prevents a second repetition. */
export function withCorrections(outbox: Outbox, {until, urgencies}: FormerLeaderStatus, now: number): Outbox {
  return outbox.map(letter => {
    const {message} = letter;
    const urgency = urgencies[draftThread(message)] ?? message.urgency;
    if (urgency === message.urgency || Date.parse(message.at) >= until) return letter;
    return dueAgain(letter, Math.max(now, until));
  });
}

/** Drops the messages that nobody needs any more. The receivers in `alerting` keep an alert open until they get its end, however late. */
export function withoutFinished(
  outbox: Outbox,
  receivers: readonly string[],
  alerting: readonly string[],
  at: number,
): Outbox {
  const lackedBy = (keys: readonly string[]) =>
    outbox.filter(({message, deliveredTo}) => !message.isOpen && keys.some(key => !deliveredTo.includes(key)));
  const recent = lackedBy(receivers).filter(({decidedAt}) => at - decidedAt < outdatedMs);
  const ends = lackedBy(alerting).filter(({message: {kind}}) => kind === 'end' || kind === 'cleared');
  const waiting = [...recent.slice(-mostClosed), ...ends.slice(-mostEnds)];
  return outbox.filter(each => each.message.isOpen || waiting.includes(each));
}

/** The messages that a receiver lacks: the most urgent first, and among equals the oldest. */
export function waitingFor(outbox: Outbox, receiver: string): readonly OutboxEntry[] {
  const rank = ({message}: OutboxEntry) => alertSchema.shape.urgency.options.indexOf(message.urgency);
  return outbox.filter(({deliveredTo}) => !deliveredTo.includes(receiver)).sort((a, b) => rank(a) - rank(b));
}

/** The message as it is sent at the time `at`. */
export function asOfNow(
  {message, decidedAt, isRepeated}: OutboxEntry,
  present: AssessedSnapshot | undefined,
  at: number,
): Alert {
  if (at - decidedAt < lateMs) return message;
  const now = present === undefined ? '' : ` The cluster is now ${verdictLine(present)}`;
  const age = duration((at - decidedAt) / 1000);
  const late = `This alert is ${isRepeated ? `from ${age} ago` : `${age} late`}.${now}`;
  const text = present === undefined ? message.text : withoutOldVerdict(message.text, present);
  return {...message, text: `${plainLine(late, 300)}\n${text}`.trimEnd()};
}

export type AlertSender = {host: string; command: string};

/** Adds the way to the console. This happens at delivery, because the VM that delivers an alert is up, and the one that wrote it may not be. */
export function signed(message: Alert, sender: AlertSender | undefined, present: AssessedSnapshot | undefined): Alert {
  if (sender === undefined || (message.urgency === 'quiet' && message.kind !== 'reminder')) return message;
  const isAlone = present !== undefined && isIsolated(present.snapshot, sender.host);
  const doubt = `This alert comes from ${sender.host}, which reaches no other VM. If they still run, writes may work there.`;
  const lines = [message.text, ...(isAlone ? [doubt] : []), consoleLabel + sender.command];
  return {...message, text: lines.join('\n').trimStart()};
}
