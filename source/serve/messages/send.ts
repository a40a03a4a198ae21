import {good} from '../../cluster/problem.ts';
import {placeName, type Receiver, readAddress, readSecret, type Variables} from '../../config/receivers.ts';
import {ntfyRequest, pagerDutyEvents, slackBody} from './formats.ts';
import type {Message} from './message.ts';
import {call, type DeliveryFailure, runWith} from './transport.ts';

/** Names a receiver in a log, without its secrets. */
export function receiverName(receiver: Receiver): string {
  if (receiver.kind === 'command') return `the command ${receiver.argv[0]}`;
  return `${receiver.kind} (${placeName(receiver.kind === 'pagerduty' ? receiver.key : receiver.address)})`;
}

/** Makes one attempt to deliver a message in the format of its receiver. A failure names the receiver. */
export async function send(
  receiver: Receiver,
  message: Message,
  variables: Variables,
): Promise<DeliveryFailure | undefined> {
  const named = (failure: DeliveryFailure | undefined) =>
    failure && {...failure, why: `${receiverName(receiver)} ${failure.why}`};
  if (receiver.kind === 'command') {
    const given = {PGAF_TITLE: message.title, PGAF_TEXT: message.text};
    return named(await runWith(receiver.argv, `${JSON.stringify(message)}\n`, given));
  }
  const url = await readAddress(receiver.address, variables);
  if (!url.ok) return {why: `${receiver.kind}: ${url.problem.message}`};
  const place = receiver.kind === 'pagerduty' ? receiver.key : receiver.token;
  const secret = place === undefined ? good(undefined) : await readSecret(place, variables);
  if (!secret.ok) return {why: `${receiver.kind}: ${secret.problem.message}`};
  if (receiver.kind === 'pagerduty') {
    for (const event of pagerDutyEvents(message, secret.value ?? '')) {
      const failure = await call({url: url.value, body: JSON.stringify(event)});
      if (failure !== undefined) return named(failure);
    }
    return undefined;
  }
  const request =
    receiver.kind === 'ntfy'
      ? ntfyRequest(url.value, message)
      : {url: url.value, body: receiver.kind === 'slack' ? slackBody(message) : message};
  return named(await call({url: request.url, body: JSON.stringify(request.body), token: secret.value}));
}
