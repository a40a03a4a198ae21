import {builtImages} from '../../bootstrap/files/built-image.ts';
import {failoverPresets, outageSeconds} from '../../cluster/analysis/failover/timeouts.ts';
import {endOfSupport} from '../../cluster/end-of-support.ts';
import {addressForRule} from '../../config/address.ts';
import type {BootstrapSettings} from '../../config/configuration.ts';
import {routerAddressMistake} from '../../config/router-settings.ts';
import {isPlainName, reservedRoleMistake, reservedRoles} from '../../config/schema/bootstrap-schema.ts';
import {hostAddressMistake} from '../../config/schema/configuration-schema.ts';
import {hostPath} from '../../config/schema/host-path.ts';
import {whatTheMonitorIs} from '../ask-monitor.ts';
import type {Questionnaire} from '../questions.ts';
import {lacksAddress, proposedAddresses, reachedAt} from './addresses.ts';
import {
  composeName,
  mayHaveRouters,
  mostSyncStandbys,
  type NewClusterChoices,
  nodeCount,
  usualBackups,
} from './choices.ts';
import {formatFittingBackups} from './fitting-backups.ts';
import {askForOutsideCopy} from './outside-copy.ts';
import {chooseRouterPorts} from './ports.ts';
import {askForReceiver, receiverText, type TestAlertSender} from './receiver.ts';

/** One line of the answers that the user reviews. */
export type ReviewTopic = {
  label: string;
  /** The answer as a text; undefined if the other answers leave no choice. */
  shown(choices: NewClusterChoices): string | undefined;
  /** Asks again. Without it, the dialog goes back to the hosts. */
  ask?(ask: Questionnaire, choices: NewClusterChoices, sendTest: TestAlertSender): Promise<Partial<NewClusterChoices>>;
  isSecret?: true;
};

const sameNetwork = 'in the network of the VMs';
const authentications: readonly BootstrapSettings['authentication'][] = ['scram-sha-256', 'md5', 'trust'];
const encryptions: readonly BootstrapSettings['ssl'][] = ['self-signed', 'none', 'verify-ca', 'verify-full'];
const {quick, standard} = failoverPresets;

export const topics: readonly ReviewTopic[] = [
  {
    label: 'Name',
    shown: ({name}) => name,
    ask: async (ask, {name}) => ({
      name: await ask.text('Name of the cluster, in lower case', name, answer =>
        composeName(answer) === answer ? undefined : 'expected lower-case letters, digits, - and _, such as orders',
      ),
    }),
  },
  {
    label: 'Environment',
    shown: ({environment}) => environment,
    ask: async (ask, {environment}) => ({environment: await ask.text('Another environment', environment)}),
  },
  {label: 'Hosts', shown: ({hosts}) => hosts.map(({name}) => name).join(', ')},
  {
    label: 'Addresses',
    shown: ({hosts, addresses}) =>
      proposedAddresses(hosts).size === 0
        ? undefined
        : hosts.map(host => addresses.get(host.name) ?? reachedAt(host)[0] ?? 'not known').join(', '),
    ask: askForAddresses,
  },
  {
    label: 'Monitor',
    shown: ({monitor, isShared}) =>
      `on ${monitor}, ${isShared ? 'beside a node: no failover without that VM' : 'without a data node'}`,
    ask: askForMonitor,
  },
  {
    label: 'Commits',
    shown(choices) {
      const count = Math.min(choices.numberSyncStandbys, mostSyncStandbys(choices));
      return mostSyncStandbys(choices) === 0 ? undefined : standbyLine(count);
    },
    ask: askForStandbys,
  },
  {
    label: 'Failover',
    shown: choices =>
      nodeCount(choices) < 2
        ? undefined
        : choices.isQuick
          ? `quick: ${outageSeconds(quick)} s without writes; not for VMs that pause for ${quick.node_considered_unhealthy_timeout} s`
          : `standard: about ${outageSeconds(standard)} s without writes`,
    async ask(ask, {isQuick}) {
      const [short, long] = [quick.node_considered_unhealthy_timeout, standard.node_considered_unhealthy_timeout];
      ask.say(
        `\nA quick failover stops writes for about ${outageSeconds(quick)} s instead of ${outageSeconds(standard)} s.\nIts cost: a VM or a network that hangs for ${short} s, not ${long} s, causes a failover.\n`,
      );
      return {isQuick: await ask.yes('Quick failover?', isQuick)};
    },
  },
  {
    label: 'Database',
    shown: ({database}) => (database === undefined ? 'none' : `${database.name}, with the user ${database.user}`),
    async ask(ask, {database}) {
      const name = await ask.text('Database of the application (- for none)', database?.name ?? '-', answer =>
        answer === '-' ? undefined : nameMistake(answer),
      );
      return {
        database:
          name === '-' ? undefined : {...database, name, user: await ask.text('Database user', name, userMistake)},
      };
    },
  },
  {
    label: 'Application',
    shown: ({database}) => database && `connects from ${database.from?.join(', ') ?? 'the network of the VMs'}`,
    async ask(ask, {database}) {
      const places = await ask.text('Where the application runs', database?.from?.join(', ') ?? sameNetwork, answer =>
        answer === sameNetwork ? undefined : wordsIn(answer).map(routerAddressMistake).find(Boolean),
      );
      const from = places === sameNetwork ? undefined : wordsIn(places).map(addressForRule);
      return {database: database && {...database, from}};
    },
  },
  {
    label: 'Routers',
    shown(choices) {
      const {router} = choices;
      if (!mayHaveRouters(choices)) return undefined;
      return router === undefined
        ? 'none on the VMs'
        : `on each VM: port ${router.port} for writes, ${router.readPort} for reads${router.pool === undefined ? '' : `, ${router.pool.port} pool`}`;
    },
    async ask(ask, choices) {
      ask.say(
        '\nA driver that takes only one host, such as node-postgres, needs a router.\nRun it beside the application, where it depends on no single VM:\n`pgaf connect --router` writes it after the bootstrap.\nA router can also run on each VM, but its address is gone while that VM is down.\n',
      );
      const hasRouters = await ask.yes('A router on each VM?', choices.router !== undefined);
      return {router: hasRouters ? await chooseRouterPorts(ask, choices) : undefined};
    },
  },
  {
    label: 'PostgreSQL',
    shown({image}) {
      const own = builtImages.find(({name}) => name === image);
      return own === undefined
        ? `of the image ${image}`
        : `${own.postgres}, with fixes until ${endOfSupport(own.postgres).words}; pgaf builds the image`;
    },
    async ask(ask, {image}) {
      const versions = new Map(builtImages.map(({postgres, name}) => [String(postgres), name]));
      const now = [...versions].find(([, name]) => name === image)?.[0] ?? image;
      const ends = builtImages.map(
        ({postgres}) => `PostgreSQL ${postgres} gets fixes until ${endOfSupport(postgres).words}.`,
      );
      ask.say(`\n${ends.join('\n')}\n`);
      const answer = await ask.text(
        `Version of PostgreSQL (${[...versions.keys()].join(', ')}), or a custom image`,
        now,
        typed =>
          versions.has(typed) || /^(?![\d.]+$)\w[\w./:@-]*$/.test(typed)
            ? undefined
            : 'expected one of these versions, or the name of an image',
      );
      return {image: versions.get(answer) ?? answer};
    },
  },
  {
    label: 'Passwords',
    shown: ({authentication}) => (authentication === 'trust' ? 'none (trust)' : authentication),
    ask: async (ask, {authentication}) => ({
      authentication: await oneOf(ask, 'Authentication of nodes and clients', authentications, authentication),
    }),
  },
  {label: 'TLS', shown: ({ssl}) => ssl, ask: askForEncryption},
  {
    label: 'Backups',
    shown(choices) {
      const {backup, archive, hasWatch, hosts} = choices;
      if (backup === undefined) return 'only manually';
      if (archive === undefined && hasWatch && hosts.length > 1)
        return `nightly on the VMs: ${formatFittingBackups(choices, backup.keep)}`;
      return `every night at 02:30 to ${archive === undefined ? 'this machine' : 'the archive'}; ${backup.keep} stay`;
    },
    async ask(ask, {backup}) {
      ask.say('\npgaf can take a backup every night, and run a test restore every Sunday.\n');
      if (!(await ask.yes('Backups every night?', backup !== undefined))) return {backup: undefined};
      const keep = await ask.text('  How many stay', String(backup?.keep ?? usualBackups.keep), answer =>
        /^[1-9]\d{0,3}$/.test(answer) ? undefined : 'expected a number from 1 to 9999',
      );
      return {backup: {...usualBackups, keep: Number(keep)}};
    },
  },
  {
    label: 'Alerts',
    shown: ({receiver}) => receiverText(receiver),
    ask: async (ask, {name}, sendTest) => ({receiver: await askForReceiver(ask, sendTest, name)}),
    isSecret: true,
  },
  {
    label: 'Monitoring',
    shown({hosts, hasWatch}) {
      if (hosts.length < 2) return undefined;
      return hasWatch
        ? 'on the VMs, with an SSH key of their own'
        : 'needs `pgaf serve` on a machine that is always on';
    },
    async ask(ask, {hasWatch}) {
      ask.say(
        '\nThe VMs can send the alerts and take the backups while this machine is off.\nThey get an SSH key for each other. Whoever breaks into one VM then has all.\n',
      );
      return {hasWatch: await ask.yes('Let the VMs watch each other?', hasWatch)};
    },
  },
  {
    label: 'Outside copy',
    shown({archive, isFetched, backup}) {
      if (archive?.s3) return `in the bucket ${archive.s3.bucket}`;
      if (!isFetched) return 'none: the loss of all VMs loses the data';
      return backup === undefined ? 'none, because there is no nightly backup' : 'on this machine, renewed daily';
    },
    ask: (ask, choices) => askForOutsideCopy(ask, choices.whyNotHere, choices),
  },
  {label: 'File', shown: ({file}) => file, ask: async (ask, {file}) => ({file: await ask.text('Write this to', file)})},
];

async function askForAddresses(
  ask: Questionnaire,
  {hosts, addresses}: NewClusterChoices,
): Promise<Partial<NewClusterChoices>> {
  const chosen = new Map<string, string>();
  ask.say('\nAt which address do the other VMs and the application reach each VM?\n');
  for (const host of hosts) {
    const {name} = host;
    const label = `Address of ${name} (- ${lacksAddress(host, hosts) ? 'to write it later' : 'for that of ssh'})`;
    const address = await ask.text(label, addresses.get(name) ?? '-', answer =>
      answer === '-' ? undefined : hostAddressMistake(answer),
    );
    if (address !== '-') chosen.set(name, address);
  }
  return {addresses: chosen};
}

async function askForMonitor(
  ask: Questionnaire,
  {hosts, monitor: before, isShared}: NewClusterChoices,
): Promise<Partial<NewClusterChoices>> {
  const names = hosts.map(({name}) => name);
  ask.say(`\n${whatTheMonitorIs}\n`);
  if (names.length === 1) return {};
  const monitor = await oneOf(ask, 'Host of the monitor', names, before);
  return {monitor, isShared: await ask.yes(`A data node on ${monitor}, too?`, isShared)};
}

function standbyLine(count: number): string {
  if (count === 0) return 'while no standby is healthy, writes continue and can be lost';
  return `no acknowledged write is lost with ${count === 1 ? 'one VM' : `${count} VMs`}`;
}

async function askForStandbys(ask: Questionnaire, choices: NewClusterChoices): Promise<Partial<NewClusterChoices>> {
  const most = mostSyncStandbys(choices);
  const lines = Array.from({length: most + 1}, (_, count) => `  ${count}: ${standbyLine(count)}\n`);
  ask.say(`\nHow many standbys must have a write before it is acknowledged?\n${lines.join('')}`);
  const answer = await ask.text('Synchronous standbys', String(Math.min(choices.numberSyncStandbys, most)), typed =>
    /^\d+$/.test(typed) && Number(typed) <= most ? undefined : `expected a number from 0 to ${most}`,
  );
  return {numberSyncStandbys: Number(answer)};
}

async function askForEncryption(ask: Questionnaire, choices: NewClusterChoices): Promise<Partial<NewClusterChoices>> {
  const ssl = await oneOf(ask, 'TLS', encryptions, choices.ssl);
  if (ssl !== 'verify-ca' && ssl !== 'verify-full') return {ssl, certificates: undefined};
  const file = (label: string, usual: string) =>
    ask.text(`  ${label}`, usual, answer =>
      hostPath(usual).safeParse(answer).success ? undefined : 'expected an absolute path on the hosts',
    );
  const certificates = {
    authority: await file("The authority's certificate, on each host", '/etc/pgaf/ca.crt'),
    certificate: await file("The host's certificate", '/etc/pgaf/server.crt'),
    key: await file('Its key', '/etc/pgaf/server.key'),
  };
  return {ssl, certificates};
}

async function oneOf<T extends string>(ask: Questionnaire, label: string, words: readonly T[], usual: T): Promise<T> {
  const answer = await ask.text(`${label} (${words.join(', ')})`, usual, typed =>
    words.some(word => word === typed) ? undefined : `expected one of ${words.join(', ')}`,
  );
  return words.find(word => word === answer) ?? usual;
}

function wordsIn(text: string): readonly string[] {
  return text.split(/[\s,]+/);
}

function nameMistake(answer: string): string | undefined {
  return isPlainName(answer) ? undefined : 'expected a plain name in lower case, such as orders';
}

function userMistake(answer: string): string | undefined {
  return reservedRoles.includes(answer) ? reservedRoleMistake : nameMistake(answer);
}
