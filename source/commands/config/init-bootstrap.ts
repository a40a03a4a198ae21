import {ownImages} from '../../bootstrap/files/own-image.ts';
import {failoverPresets, outageSeconds} from '../../cluster/analysis/failover-timeouts.ts';
import {isLoopback} from '../../cluster/setup/network.ts';
import {addressForRule} from '../../config/address.ts';
import {type BootstrapSettings, defaultBootstrap} from '../../config/configuration.ts';
import type {BootstrapDraft} from '../../config/configuration-text.ts';
import {routerAddressMistake, usualRouterPorts} from '../../config/router-settings.ts';
import {hostPath, isPlainName} from '../../config/schema/bootstrap-schema.ts';
import {hostAddressMistake} from '../../config/schema/configuration-schema.ts';
import type {ChosenMonitor, FoundHost} from './found-host.ts';
import {whatTheMonitorIs} from './init-monitor.ts';
import {usualHosts} from './propose-host.ts';
import type {Questions} from './questions.ts';

/** A cluster that `pgaf bootstrap` should create. */
type NewCluster = {
  name: string;
  image: string;
  bootstrap: BootstrapDraft;
  hosts: readonly FoundHost[];
  monitor: ChosenMonitor;
};

const authentications: readonly BootstrapSettings['authentication'][] = ['scram-sha-256', 'md5', 'trust'];
const encryptions: readonly BootstrapSettings['ssl'][] = ['self-signed', 'none', 'verify-ca', 'verify-full'];

/** Asks whether and how `pgaf bootstrap` should create a cluster on hosts that have none. Returns undefined when the user declines. */
export async function askForBootstrap(
  ask: Questions,
  cluster: string,
  found: readonly FoundHost[],
): Promise<NewCluster | undefined> {
  const unseen = found.filter(({containers}) => containers === undefined).map(({name}) => name);
  const which = unseen.length === 0 ? 'These hosts' : `pgaf could not look at ${unseen.join(' and ')}. The other hosts`;
  ask.say(`\n${which} have no containers of pg_auto_failover.\n\`pgaf bootstrap\` can create the cluster.\n`);
  if (!(await ask.yes('Create a new cluster here?', unseen.length === 0))) return undefined;
  const name = isComposeName(cluster)
    ? cluster
    : await ask.text('Name of the cluster, in lower case', composeName(cluster), answer =>
        isComposeName(answer) ? undefined : 'expected lower-case letters, digits, - and _, such as orders',
      );
  const {hosts, monitor} = await askForPlaces(ask, await askForAddresses(ask, found));
  const numberSyncStandbys = await askForStandbys(ask, hosts.filter(({nodes}) => nodes.length > 0).length);
  const failover = hosts.filter(({nodes}) => nodes.length > 0).length > 1 && (await askForQuickFailover(ask));
  const database = await askForDatabase(ask, name);
  const hasRouter = database !== undefined && hosts.length > 1 && (await askForRouter(ask));
  const version = await oneOf(
    ask,
    'Version of PostgreSQL',
    ownImages.map(({postgres}) => String(postgres)),
    '15',
  );
  const own = ownImages.find(({postgres}) => String(postgres) === version)?.name ?? '';
  const isUsual = !(await ask.yes('Change the image, the authentication, TLS or the database user?', false));
  const {image, ...security} = isUsual ? {...usual, image: own} : await askForDetails(ask, own);
  const user =
    isUsual || database === undefined ? {} : {user: await ask.text('Database user', database.name, nameMistake)};
  return {
    ...{name, image, hosts, monitor},
    bootstrap: {
      ...security,
      numberSyncStandbys,
      ...(failover && {failover: 'quick'}),
      database: database === undefined ? undefined : {...database, ...user},
      ...(hasRouter && {router: usualRouterPorts}),
    },
  };
}

const usual = {
  authentication: defaultBootstrap.authentication,
  ssl: defaultBootstrap.ssl,
  certificates: undefined,
};

/**
 * Asks for another address when a host's address is not on an interface of its VM, because nodes register with it. `localhost` leads each VM to itself,
 * Ubuntu resolves a VM's own name to 127.0.1.1, and a cloud translates the public address.
 */
async function askForAddresses(ask: Questions, hosts: readonly FoundHost[]): Promise<readonly FoundHost[]> {
  const complete: FoundHost[] = [];
  for (const host of hosts) {
    const address = host.given.address ?? host.settings?.address ?? host.name;
    const {addresses = [], resolved = []} = host.network ?? {};
    const isLocal = isLoopback(address);
    const isOpen = isLocal
      ? hosts.length > 1
      : addresses.length > 0 && !resolved.some(each => addresses.includes(each));
    const other = isOpen
      ? await ask.text(
          `Address at which the other VMs reach ${host.name} (- to write it later)`,
          addresses[0] ?? '-',
          answer => (answer === '-' ? undefined : hostAddressMistake(answer)),
        )
      : '-';
    // A port on localhost may be a tunnel to another machine. Only port 22 means that this machine is the VM.
    const key = isLocal && (host.settings?.port ?? 22) === 22 ? 'address' : 'clusterAddress';
    complete.push(other === '-' ? host : {...host, given: {...host.given, [key]: other}});
  }
  return complete;
}

/** Asks which host gets the monitor. Each host gets a data node, but the monitor may have a host to itself. */
async function askForPlaces(
  ask: Questions,
  found: readonly FoundHost[],
): Promise<{hosts: readonly FoundHost[]; monitor: ChosenMonitor}> {
  const names = found.map(({name}) => name);
  const standard = names[Math.min(usualHosts, names.length) - 1] ?? '';
  if (names.length > 1) ask.say(`\n${whatTheMonitorIs}\n`);
  const host =
    names.length > 1
      ? await ask.text('Host of the monitor', standard, answer =>
          names.includes(answer) ? undefined : `expected one of ${names.join(', ')}`,
        )
      : standard;
  const isShared = names.length === 1 || (await ask.yes(`A data node on ${host}, too?`, true));
  const hosts = found.map((each, index) => ({
    ...each,
    nodes: each.name === host && !isShared ? [] : [{container: `pg_node${index + 1}`, port: 5432}],
  }));
  return {hosts, monitor: {host, container: 'pg_monitor', port: isShared ? 6000 : 5432}};
}

/** Asks for the number of synchronous standbys. The monitor requires one more standby than that, so two data nodes leave no choice. */
async function askForStandbys(ask: Questions, nodes: number): Promise<number> {
  const most = Math.max(0, nodes - 2);
  if (most === 0) return 0;
  const lines = Array.from({length: most}, (_, index) => index + 1).map(
    count => `  ${count}: no acknowledged write is lost with ${count === 1 ? 'one VM' : `${count} VMs`}`,
  );
  ask.say(
    `\nHow many standbys must have a write before it is acknowledged?\n  0: while no standby is healthy, writes continue and can be lost\n${lines.join('\n')}\n`,
  );
  const standard = Math.min(defaultBootstrap.numberSyncStandbys, most);
  return Number(
    await ask.text('Synchronous standbys', String(standard), answer =>
      /^\d+$/.test(answer) && Number(answer) <= most ? undefined : `expected a number from 0 to ${most}`,
    ),
  );
}

function askForQuickFailover(ask: Questions): Promise<boolean> {
  const {quick, standard} = failoverPresets;
  const [short, long] = [quick.node_considered_unhealthy_timeout, standard.node_considered_unhealthy_timeout];
  ask.say(
    `\nA quick failover stops writes for about ${outageSeconds(quick)} s instead of ${outageSeconds(standard)} s.\nIts cost: a VM or a network that hangs for ${short} s, not ${long} s, causes a failover.\n`,
  );
  return ask.yes('Quick failover?', false);
}

const sameNetwork = 'in the network of the VMs';

async function askForDatabase(ask: Questions, cluster: string): Promise<BootstrapDraft['database']> {
  const plain = cluster.replaceAll('-', '_');
  ask.say('\n');
  const name = await ask.text('Database of the application (- for none)', isPlainName(plain) ? plain : 'app', answer =>
    answer === '-' ? undefined : nameMistake(answer),
  );
  if (name === '-') return undefined;
  const places = await ask.text('Where the application runs', sameNetwork, answer =>
    answer === sameNetwork ? undefined : wordsIn(answer).map(routerAddressMistake).find(Boolean),
  );
  return {name, user: name, from: places === sameNetwork ? undefined : wordsIn(places).map(addressForRule)};
}

function askForRouter(ask: Questions): Promise<boolean> {
  ask.say(
    `\nA driver that takes only one host, such as node-postgres, needs a router.\nRun it beside the application, where it survives the loss of any VM:\n\`pgaf connect --router\` writes it after the bootstrap.\nA router can also run on each VM, but its address is gone while that VM is down.\n`,
  );
  return ask.yes('A router on each VM, too?', false);
}

function wordsIn(text: string): readonly string[] {
  return text.split(/[\s,]+/);
}

async function askForDetails(
  ask: Questions,
  own: string,
): Promise<Pick<BootstrapDraft, 'authentication' | 'ssl' | 'certificates'> & {image: string}> {
  const image = await ask.text('Image', own, answer =>
    /^[\w./:@-]+$/.test(answer) ? undefined : 'expected the name of an image, as docker pull takes it',
  );
  const authentication = await oneOf(
    ask,
    'Authentication of nodes and clients',
    authentications,
    defaultBootstrap.authentication,
  );
  const ssl = await oneOf(ask, 'TLS', encryptions, defaultBootstrap.ssl);
  const certificates = ssl === 'verify-ca' || ssl === 'verify-full' ? await askForCertificates(ask) : undefined;
  return {image, authentication, ssl, certificates};
}

async function askForCertificates(ask: Questions): Promise<BootstrapDraft['certificates']> {
  const file = (label: string, standard: string) =>
    ask.text(`  ${label}`, standard, answer =>
      hostPath(standard).safeParse(answer).success ? undefined : 'expected an absolute path on the hosts',
    );
  return {
    authority: await file("The authority's certificate, on each host", '/etc/pgaf/ca.crt'),
    certificate: await file("The host's certificate", '/etc/pgaf/server.crt'),
    key: await file('Its key', '/etc/pgaf/server.key'),
  };
}

async function oneOf<T extends string>(ask: Questions, label: string, words: readonly T[], standard: T): Promise<T> {
  const answer = await ask.text(`${label} (${words.join(', ')})`, standard, typed =>
    words.some(word => word === typed) ? undefined : `expected one of ${words.join(', ')}`,
  );
  return words.find(word => word === answer) ?? standard;
}

function nameMistake(answer: string): string | undefined {
  return isPlainName(answer) ? undefined : 'expected a plain name in lower case, such as orders';
}

/** Whether Docker Compose accepts this as a project name. */
function isComposeName(name: string): boolean {
  return /^[a-z0-9][a-z0-9_-]*$/.test(name);
}

function composeName(name: string): string {
  const plain = name
    .toLowerCase()
    .replaceAll(/[^a-z0-9_-]+/g, '-')
    .replaceAll(/^[-_]+|-+$/g, '');
  return plain === '' ? 'orders' : plain;
}
