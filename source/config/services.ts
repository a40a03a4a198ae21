/** The receivers for which one address is enough. Each is a key of `notify`. */
export const services = [
  'slack',
  'ntfy',
  'discord',
  'teams',
  'googleChat',
  'mattermost',
  'telegram',
  'email',
  'webhook',
] as const;
export type ChatService = (typeof services)[number];

/** How the host and the path of each service's addresses look. */
const shapes: readonly (readonly [ChatService, RegExp])[] = [
  ['slack', /^hooks\.slack\.com\/|\/slack\/?$/],
  ['ntfy', /^ntfy\./],
  ['discord', /^(\w+\.)?discord(app)?\.com\//],
  ['teams', /^[^/]+\.(logic\.azure|api\.powerplatform|webhook\.office)\.com\//],
  ['googleChat', /^chat\.googleapis\.com\//],
  ['telegram', /^api\.telegram\.org\//],
  ['mattermost', /\/hooks\/[a-z\d]{26}$/],
];

export function serviceOf({protocol, hostname, pathname}: URL): ChatService {
  if (protocol.startsWith('smtp')) return 'email';
  return shapes.find(([, shape]) => shape.test(`${hostname}${pathname}`))?.[0] ?? 'webhook';
}

export const exampleAddresses = {
  ntfy: 'https://ntfy.sh/TOPIC',
  telegram: 'https://api.telegram.org/botTOKEN/sendMessage?chat_id=CHAT',
  email: 'smtp://USER:PASSWORD@SERVER:587?to=ADDRESS',
};

/** The addresses in a parameter of an smtp URL, without their display names. A `+` in them is no blank. */
export function mailboxesIn({searchParams}: URL, parameter: 'to' | 'from'): string[] {
  return searchParams
    .getAll(parameter)
    .flatMap(list => list.replaceAll(/(?:"[^"]*"|[^",@<>])*<([^<>]*)> */g, '$1').split(/,(?: +(?=[a-z]))?/i))
    .map(mailbox => mailbox.replaceAll(' ', '+'));
}

/** Why a service cannot accept messages at an address. It never quotes the address. */
export function addressFault(service: ChatService, url: URL): string | undefined {
  if (service === 'ntfy' && !/\/[\w-]{1,64}\/*$/.test(url.pathname))
    return `a URL without a topic: it should be like ${exampleAddresses.ntfy}`;
  if (service === 'telegram' && !(url.pathname.endsWith('/sendMessage') && url.searchParams.get('chat_id')))
    return `a URL without a chat: it should be like ${exampleAddresses.telegram}`;
  const recipients = mailboxesIn(url, 'to');
  if (
    service === 'email' &&
    (recipients.length === 0 || !recipients.every(each => /^[^\s@<>()";]+@[^\s@<>()";]+$/.test(each)))
  )
    return `a URL without a valid recipient: it should be like ${exampleAddresses.email}`;
  return undefined;
}
