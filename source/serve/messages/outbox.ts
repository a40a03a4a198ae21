import * as z from 'zod';
import type {Assessed} from '../../cluster/assess.ts';
import {duration} from '../../text/duration.ts';
import {type Message, messageSchema, plainLine} from './message.ts';
import {verdictLine} from './wording.ts';

/** The messages that some receiver still lacks, oldest first. Messages about ongoing problems stay too, for receivers that are added later. */
export const outboxSchema = z.array(
  z.object({message: messageSchema, decidedAt: z.number(), deliveredTo: z.array(z.string())}),
);

export type Outbox = z.infer<typeof outboxSchema>;
export type Letter = Outbox[number];

/** An undelivered message about a problem that is over is dropped after this time, or when too many such messages wait. */
const outdatedMs = 24 * 3_600_000;
const mostClosed = 20;
/** A message that is delivered later than this also says how the cluster is now. */
const lateMs = 10_000;

/** Adds a message. It replaces the earlier one of its thread, so each message has to make sense alone. */
export function withMessage(outbox: Outbox, message: Message, at: number): Outbox {
  return [...outbox.filter(each => each.message.thread !== message.thread), {message, decidedAt: at, deliveredTo: []}];
}

export function withDelivery(outbox: Outbox, {id}: Message, receiver: string): Outbox {
  return outbox.map(each => (each.message.id === id ? {...each, deliveredTo: [...each.deliveredTo, receiver]} : each));
}

export function withoutFinished(outbox: Outbox, receivers: readonly string[], at: number): Outbox {
  const waiting = outbox
    .filter(({message, decidedAt}) => !message.isOpen && at - decidedAt < outdatedMs)
    .filter(({deliveredTo}) => receivers.some(receiver => !deliveredTo.includes(receiver)))
    .slice(-mostClosed);
  return outbox.filter(each => each.message.isOpen || waiting.includes(each));
}

/** The oldest message that has not been delivered to a receiver yet. */
export function nextFor(outbox: Outbox, receiver: string): Letter | undefined {
  return outbox.find(({deliveredTo}) => !deliveredTo.includes(receiver));
}

/** The message as it is sent at the time `at`. */
export function asOfNow({message, decidedAt}: Letter, present: Assessed, at: number): Message {
  if (at - decidedAt < lateMs) return message;
  const late = `This message is ${duration((at - decidedAt) / 1000)} late. The cluster is now ${verdictLine(present)}`;
  return {...message, text: `${plainLine(late, 300)}\n${message.text}`.trimEnd()};
}
