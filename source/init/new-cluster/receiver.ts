import {randomBytes} from 'node:crypto';
import {addressFault, type ChatService, exampleAddresses, serviceOf} from '../../config/services.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {Questionnaire} from '../questions.ts';
import {askForMailAccount, mailboxesOf} from './mail-account.ts';

/** Who gets the alerts. Both addresses are secrets: they are neither shown again nor kept among the answers. */
export type ReceiverChoice = {kind: ChatService | 'pagerduty'; secret: string; heartbeat?: string};

/** Sends a test alert about a cluster. Resolves with the reason if it was not accepted. */
export type TestAlertSender = (receiver: ReceiverChoice, cluster: string) => Promise<string | undefined>;

const introduction = `
pg_auto_failover alerts nobody about a failure, but pgaf can. Enter one of:
  a webhook   of Slack, Discord, Teams, Google Chat, Mattermost, or your own
  ntfy        the word ntfy, for the free app on your phone
  e-mail      your address; pgaf then asks for the server and its password
  Telegram    ${exampleAddresses.telegram}
  PagerDuty   pagerduty:KEY
`;

export async function askForReceiver(
  ask: Questionnaire,
  sendTest: TestAlertSender,
  cluster: string,
): Promise<ReceiverChoice | undefined> {
  ask.say(introduction);
  const random = randomBytes(10).toString('hex');
  for (;;) {
    const answer = await ask.text('Send alerts to (- for nobody)', '-', typed => {
      const parsed = parseReceiver(typed);
      return typed !== '-' && mailboxesOf(typed) === undefined && 'fault' in parsed ? parsed.fault : undefined;
    });
    const mailboxes = mailboxesOf(answer);
    const typed: ReturnType<typeof parseReceiver> =
      mailboxes === undefined
        ? parseReceiver(answer)
        : {kind: 'email', secret: await askForMailAccount(ask, mailboxes)};
    if ('fault' in typed) return undefined;
    const topic = secretTopic(typed.secret, random);
    const receiver = topic === undefined ? typed : {...typed, secret: `https://ntfy.sh/${topic}`};
    if (topic !== undefined)
      ask.say(`  Anybody can read a topic whose name they guess. In the ntfy app, subscribe to:\n  ${topic}\n`);
    ask.say(`  Sending a test alert: ${receiverText(receiver)}\n`);
    const failure = await ask.during(sendTest(receiver, cluster));
    if (failure !== undefined) ask.say(`  ${safeLine(failure)}\n`);
    const isKept = await (failure === undefined
      ? ask.yes('Has it arrived?', true)
      : ask.yes('Keep this URL, because only the VMs reach it?', false));
    if (isKept) return {...receiver, ...(await askForHeartbeat(ask))};
  }
}

/** The name of a topic on the public server is its only password. Undefined for any other address, and for a name that is random already. */
function secretTopic(address: string, random: string): string | undefined {
  const name = /^https?:\/\/ntfy\.sh\/([\w-]+)\/*$/i.exec(address)?.[1];
  if (name === undefined || /(?=[a-z\d]*\d[a-z]+\d)[a-z\d]{16}/i.test(name)) return undefined;
  return `${name.slice(0, 40)}-${random}`;
}

async function askForHeartbeat(ask: Questionnaire): Promise<Pick<ReceiverChoice, 'heartbeat'>> {
  ask.say(
    '\nIf all VMs fail, none can send an alert. A heartbeat service, such as\nhealthchecks.io, alerts you when their call does not come each minute.\n',
  );
  const heartbeat = await ask.text('URL of the heartbeat (- for none)', '-', typed =>
    typed === '-' || (/^https?:\/\/\S+$/i.test(typed) && URL.canParse(typed))
      ? undefined
      : 'expected a URL that begins with https://',
  );
  return heartbeat === '-' ? {} : {heartbeat};
}

function parseReceiver(typed: string): ReceiverChoice | {fault: string} {
  if (/^ntfy(?:\.sh)?$/i.test(typed)) return {kind: 'ntfy', secret: 'https://ntfy.sh/pgaf'};
  const key = /^pagerduty: *(\w{32})$/i.exec(typed)?.[1];
  if (key !== undefined) return {kind: 'pagerduty', secret: key};
  const placeholder = /(?:[/:=@]|\/bot)(TOPIC|TOKEN|CHAT|USER|PASSWORD|SERVER|ADDRESS|KEY)(?![\w-])/.exec(typed)?.[1];
  if (placeholder !== undefined) return {fault: `${placeholder} is a placeholder: put your own in its place`};
  // A browser and the app of ntfy show an address without its scheme.
  const secret = /^[\w-]+(?:\.[\w-]+)+(?::\d+)?\//.test(typed) ? `https://${typed}` : typed;
  const url = /^(http|smtp)s?:\/\/\S+$/i.test(secret) ? URL.parse(secret) : null;
  if (url === null)
    return {fault: 'expected https://…, ntfy, an e-mail address, or pagerduty: and a key of 32 characters'};
  const kind = serviceOf(url);
  const fault = addressFault(kind, url);
  return fault === undefined ? {kind, secret} : {fault: `that is ${fault}`};
}

export function receiverText(receiver: ReceiverChoice | undefined): string {
  if (receiver === undefined) return 'to nobody';
  const host = URL.parse(receiver.secret)?.hostname;
  return `${receiver.kind}${host === undefined ? '' : ` at ${host}`}${receiver.heartbeat === undefined ? '' : ', with a heartbeat'}`;
}
