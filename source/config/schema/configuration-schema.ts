import * as z from 'zod';
import {machineMistake} from '../address.ts';
import {defaultImage} from '../configuration.ts';
import {addressText} from './address-schema.ts';
import {backupSchema} from './backup-schema.ts';
import {bootstrapSchema, certificatesSchema} from './bootstrap-schema.ts';
import {consoleSchema} from './console-schema.ts';
import {hostPath} from './host-path.ts';
import {listenSchema} from './listen-schema.ts';
import {messagesSchema, notifySchema} from './notify-schema.ts';
import {variableName} from './variable-name.ts';

/** Matches a destination for ssh. A match can never be read as an option, and has no characters that are special to a shell. */
export const hostNamePattern = /^[A-Za-z0-9_:][A-Za-z0-9_.:%-]*$/;

/** Why an answer cannot be the `address` of a host; undefined if it can. */
export function hostAddressMistake(answer: string): string | undefined {
  return hostNamePattern.test(answer) ? machineMistake(answer) : 'expected a DNS name or an address';
}

/** Docker's own rule for the names of containers. */
export const containerNamePattern = /^[A-Za-z0-9][A-Za-z0-9_.-]*$/;

/** A container's name with `*` for the part that changes, or a label: `com.docker.swarm.service.name=orders_pg1`. */
const containerPattern = /^([A-Za-z0-9*][A-Za-z0-9_.*-]*|[A-Za-z0-9][A-Za-z0-9_./-]*=[A-Za-z0-9_./:-]+)$/;

/**
 * The schema of the configuration file. Validation, the JSON Schema for editors and `pgaf config schema` are all derived from it. Unknown keys are
 * errors.
 */
export const configurationSchema = z
  .strictObject({
    clusters: z.array(cluster()).min(1).describe('The clusters. --cluster NAME chooses one.'),
    ...messagesSchema(),
    listen: listenSchema(),
    ...consoleSchema(),
  })
  .meta({
    title: 'pgaf configuration',
    description: 'How pgaf reaches a PostgreSQL cluster run by pg_auto_failover in Docker on a few VMs.',
  });

/** The content of a valid configuration file, with the defaults filled in. */
export type ConfigurationFile = z.output<typeof configurationSchema>;
export type ClusterEntry = ConfigurationFile['clusters'][number];
export type HostEntry = ClusterEntry['hosts'][number];

/** The JSON Schema of the configuration file. It uses draft 7, which the YAML language servers of editors read. */
export function configurationJsonSchema(): Record<string, unknown> {
  return {...z.toJSONSchema(configurationSchema, {target: 'draft-7', io: 'input'})};
}

/** The JSON Schema as text. config/cluster.schema.json holds this text, and `pgaf config schema` prints it. */
export function configurationSchemaText(): string {
  return `${JSON.stringify(configurationJsonSchema(), null, 2)}\n`;
}

function cluster() {
  return z.strictObject({
    name: z.string().min(1).describe('The name of the cluster, in the header and for --cluster.'),
    serial: z
      .union([z.int().min(1), z.literal(false)], {error: 'expected a whole number from 1, or false'})
      .optional()
      .describe(
        'The revision on the VMs that this file is based on. `pgaf apply` writes it, and refuses a stale file. `false`: this file, as in git, always replaces the one on the VMs.',
      ),
    environment: z
      .string()
      .min(1)
      .optional()
      .describe('For example production or staging. In production you type a name to confirm some actions.'),
    formation: z
      .string()
      .min(1)
      .default('default')
      .describe('The formation of pg_auto_failover; --formation overrides it.'),
    image: z
      .string()
      .min(1)
      .optional()
      .describe(
        `The image that the containers of the cluster run. pgaf builds pgaf-postgres:15 and pgaf-postgres:17 itself. Default: the image that the cluster has, else ${defaultImage} if a host has it, else pgaf-postgres:15.`,
      ),
    readOnly: z.boolean().default(false).describe('true: refuse everything that changes the cluster.'),
    notify: notifySchema().describe(
      'Where `pgaf serve` sends its alerts about this cluster, instead of `notify` at the top. []: nowhere.',
    ),
    urgentAfterSeconds: z
      .int()
      .min(0)
      .max(300)
      .optional()
      .describe(
        'An alert about an outage that may end automatically becomes urgent only after this time. Default: 0. A new cluster gets 30.',
      ),
    onChange: changeReceiver()
      .optional()
      .describe(
        'What pgaf does when the verdict changes while it watches. A list of words: it runs this command on this machine, with the output of `pgaf status --json` on standard input. An address: it posts the same there.',
      ),
    application: z
      .strictObject({
        url: z
          .strictObject({environment: variableName('DATABASE_URL').describe('Environment variable that holds it.')})
          .describe(
            'Where pgaf finds the connection string of the application. Never the string itself: it has a password.',
          ),
      })
      .optional()
      .describe(
        'pgaf also logs in from this machine as the application does, and only reads. A failure changes the verdict.',
      ),
    bell: z.boolean().default(true).describe('false: the console does not ring the bell when the verdict changes.'),
    windowTitle: z
      .boolean()
      .default(true)
      .describe('false: the console does not show the verdict in the title of its window.'),
    bootstrap: bootstrapSchema()
      .optional()
      .describe(
        'How `pgaf bootstrap` creates the cluster. Without this key, a cluster that exists keeps its settings.',
      ),
    backup: backupSchema().optional().describe('Where the backups are, and when `pgaf serve` takes and tests them.'),
    hosts: z.array(host()).min(1).describe('The VMs of the cluster.'),
    actions: z.array(action()).default([]).describe('Custom commands, shown and confirmed like the actions of pgaf.'),
  });
}

function changeReceiver() {
  const error = 'expected a command such as [notify, --all], an http or https URL, or {environment: VARIABLE}';
  const variable = variableName('PGAF_HOOK').describe('Environment variable that holds the address.');
  return z.union(
    [z.array(z.string().min(1)).min(1), z.url({protocol: /^https?$/, error}), z.strictObject({environment: variable})],
    {error},
  );
}

function host() {
  return hostKeys()
    .refine(({node: one, nodes}) => one === undefined || nodes === undefined, {
      error: 'expected `node` or `nodes`, not both',
    })
    .superRefine(({name, address}, context) => {
      // Any other name may be an alias of ssh_config.
      const message = address === undefined && /^\d+(\.\d+){3}$/.test(name) ? machineMistake(name) : undefined;
      if (message !== undefined) context.addIssue({code: 'custom', path: ['name'], message});
    });
}

function hostKeys() {
  return z.strictObject({
    name: hostName().describe('The name that you give to ssh: an alias of ~/.ssh/config, a DNS name or an address.'),
    address: addressText(machineMistake, hostName())
      .optional()
      .describe('DNS name or IP address to connect to. Default: HostName of ssh_config, else the name.'),
    clusterAddress: addressText(machineMistake, hostName())
      .optional()
      .describe(
        'For the bootstrap: the address at which the other VMs and the application reach this host, such as its private address in a cloud. Default: address.',
      ),
    port: port().optional().describe('Port of sshd. Default: ssh_config, else 22.'),
    user: z.string().min(1).optional().describe('User to log in as. Default: ssh_config, else the local user.'),
    identityFile: oneOrMore()
      .optional()
      .describe(
        'Private key, or several. Relative to this file; ~ is your home. Default: ssh_config, else ~/.ssh/id_*.',
      ),
    identitiesOnly: z
      .boolean()
      .optional()
      .describe('true: offer only these keys, and no others of the agent. Default: ssh_config.'),
    knownHostsFile: oneOrMore()
      .optional()
      .describe('known_hosts to verify the host key with, or several. Relative to this file. Default: ssh_config.'),
    jump: oneOrMore()
      .optional()
      .describe(
        'Jump hosts, the nearest first. Each is [user@]host[:port], an alias of ssh_config or another host of this cluster. none: connect directly. Default: ProxyJump of ssh_config.',
      ),
    docker: z
      .array(z.string().min(1))
      .min(1)
      .default(['docker'])
      .describe('The command that runs Docker on this host: [docker], [sudo, -n, docker] or [podman].'),
    node: node().optional().describe('The data node on this host.'),
    nodes: z.array(node()).min(1).optional().describe('Several data nodes on this host, instead of `node`.'),
    monitor: monitor().optional().describe('The monitor, when it is on this host.'),
    certificates: certificatesSchema()
      .partial()
      .optional()
      .describe(
        'For the bootstrap: paths of the certificates on this host, if they differ from bootstrap.certificates.',
      ),
  });
}

function action() {
  return z.strictObject({
    name: z
      .string()
      .regex(/^[a-z][a-z0-9-]*$/, {error: 'expected a word in lower case, such as analyze'})
      .describe('The name of the command, as typed after `:` in the console or after `pgaf`.'),
    key: z
      .string()
      .regex(/^[A-Z]$/, {error: 'expected one capital letter'})
      .optional()
      .describe('The key that starts it for the selected node: a capital letter other than B, D, F, G, M, P, R and S.'),
    help: z.string().min(1).default('a custom action').describe('One line.'),
    tier: z
      .enum(['read', 'reversible', 'service', 'destructive'])
      .default('service')
      .describe(
        'How you confirm it. read: not at all; reversible: y; service: y, in production the name of the node; destructive: CLUSTER/NODE.',
      ),
    argv: z
      .array(z.string().min(1))
      .min(1)
      .describe(
        'The command, as a list of words. It runs on the host of the node. pgaf fills in {host}, {container} and {node}.',
      ),
  });
}

function node() {
  return onePlace(
    z.strictObject({
      container: containerName(),
      port: port().default(5432).describe('Port of PostgreSQL in the container.'),
      pgdata: hostPath('/var/lib/postgresql/data')
        .optional()
        .describe('PGDATA in the container. Default: pgaf finds it.'),
      candidatePriority: z
        .int()
        .min(0)
        .max(100)
        .optional()
        .describe("For the bootstrap. Default: 50, and 10 on the monitor's VM."),
      replicationQuorum: z.boolean().optional().describe('For the bootstrap. Default: true.'),
      ...storage(),
    }),
  );
}

function monitor() {
  return onePlace(
    z.strictObject({
      container: containerName(),
      port: port().default(5432).describe("Port of the monitor's database on the host."),
      pgdata: hostPath('/var/lib/postgresql/data')
        .optional()
        .describe('PGDATA in the container. Default: pgaf finds it.'),
      user: z.string().min(1).optional().describe('Default: what pg_autoctl show uri says, else autoctl_node.'),
      database: z.string().min(1).default('pg_auto_failover').describe("Name of the monitor's database."),
      sslMode: z
        .enum(['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'])
        .optional()
        .describe(
          "libpq's sslmode. Default: prefer, as SSH already proves the host; elsewhere what pg_autoctl show uri says.",
        ),
      password: password()
        .optional()
        .describe('Where pgaf finds the password, if the container does not have it. Never the password itself.'),
      ...storage(),
    }),
  );
}

function onePlace<T extends z.ZodType<{volume?: string | undefined; path?: string | undefined}>>(schema: T): T {
  return schema.refine(value => value.volume === undefined || value.path === undefined, {
    error: 'expected `volume` or `path`, not both',
  });
}

function storage() {
  return {
    volume: z
      .string()
      .regex(containerNamePattern, {error: 'expected the name of a volume, such as orders_pg_node1'})
      .optional()
      .describe('For the bootstrap: the Docker volume that holds its data. Default: CLUSTER_CONTAINER.'),
    path: hostPath('/srv/pg')
      .optional()
      .describe('For the bootstrap: the directory on the host that holds its data, instead of a volume.'),
  };
}

function password() {
  return z
    .strictObject({
      environment: variableName('PGAF_MONITOR_PASSWORD').optional().describe('Environment variable that holds it.'),
      command: z
        .array(z.string().min(1))
        .min(1)
        .optional()
        .describe('Command, run on this machine, that prints it: [pass, show, pgaf/monitor].'),
    })
    .refine(value => (value.environment === undefined) !== (value.command === undefined), {
      error: 'expected either `environment` or `command`',
    });
}

function port() {
  return z.int().min(1).max(65_535);
}

function oneOrMore() {
  return z.union([z.string().min(1), z.array(z.string().min(1)).min(1)]);
}

function hostName() {
  return z.string().regex(hostNamePattern, {
    error: 'expected a host name, an IP address or an alias of ssh_config (letters, digits, `.`, `-`, `_`, `:`)',
  });
}

function containerName() {
  return z
    .string()
    .regex(containerPattern, {
      error: 'expected the name of a container (letters, digits, `_`, `.`, `-`), such as pg_node1',
    })
    .describe(
      'Name of the container, as docker ps shows it. If the name changes: a pattern with * (orders_pg1.*), or a label (NAME=VALUE).',
    );
}
