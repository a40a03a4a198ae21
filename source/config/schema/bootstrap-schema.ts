import * as z from 'zod';
import {sizePattern} from '../../text/size.ts';
import {causeOf, parseAddress} from '../address.ts';
import {defaultBootstrap} from '../configuration.ts';
import {routerSchema} from '../router-settings.ts';
import {addressText} from './address-schema.ts';
import {extensionsSchema} from './extensions-schema.ts';
import {failoverSchema} from './failover-schema.ts';
import {parseHbaLine} from './hba-line.ts';
import {hostPath} from './host-path.ts';
import {parameterMistake, parameterText} from './server-parameters.ts';

/** The schema of the `bootstrap` section of a cluster. */
export function bootstrapSchema() {
  return z
    .strictObject({
      folder: hostPath('/opt/pgaf')
        .optional()
        .describe(
          'Directory on each host for the Compose file and the other files of a bootstrap. Default: where the cluster has them; for a new one /opt/pgaf if the SSH user may write there, else pgaf/CLUSTER in its home.',
        ),
      numberSyncStandbys: z
        .int()
        .min(0)
        .max(16)
        .default(defaultBootstrap.numberSyncStandbys)
        .describe('number_sync_standbys of the formation.'),
      failover: failoverSchema().exactOptional(),
      authentication: z
        .enum(['trust', 'md5', 'scram-sha-256'])
        .default(defaultBootstrap.authentication)
        .describe('How connections from the local network authenticate (--auth of pg_autoctl).'),
      ssl: z
        .enum(['self-signed', 'none', 'verify-ca', 'verify-full'])
        .default(defaultBootstrap.ssl)
        .describe(
          'TLS between nodes, monitor and clients. verify-ca and verify-full use your own certificates. With verify-full, each certificate must name the address of its host.',
        ),
      certificates: certificatesSchema()
        .optional()
        .describe(
          'For verify-ca and verify-full: files that are already on every host. `certificates` of a host overrides these paths.',
        ),
      network: z
        .enum(['host', 'bridge'])
        .default(defaultBootstrap.network)
        .describe(
          'host: containers have the addresses of their VMs, as pg_auto_failover expects. bridge: Docker publishes the ports. Use it only where host networking is not allowed.',
        ),
      parameters: z
        .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
        .default({})
        .superRefine((parameters, context) => {
          for (const [name, value] of Object.entries(parameters)) {
            const mistake = parameterMistake(name, parameterText(value));
            if (mistake !== undefined) context.addIssue({code: 'custom', path: [name], message: mistake});
          }
        })
        .describe('Parameters of PostgreSQL on the data nodes, such as shared_buffers: 1GB; set by ALTER SYSTEM.'),
      hba: z
        .array(addressText(line => causeOf(parseHbaLine(line))))
        .default([])
        .describe("Lines for pg_hba.conf of the data nodes; they come before pg_auto_failover's own."),
      database: database()
        .optional()
        .describe(
          'A database for the application, and the user that owns it; its password is generated and kept on the hosts.',
        ),
      databases: z
        .array(database())
        .optional()
        .describe('The same for further applications. Each gets a file application-NAME.env on the hosts.'),
      extensions: extensionsSchema()
        .exactOptional()
        .describe(
          'Extensions to create, such as [postgis, pg_cron, pg_trgm]. pgaf adds their Debian packages to its own image. pgvector needs PostgreSQL 17.',
        ),
      router: routerSchema()
        .optional()
        .describe('An HAProxy on each VM, for drivers that take only one host. `router: {}` has the default ports.'),
      watch: z
        .boolean()
        .exactOptional()
        .describe(
          'true: the VMs send the alerts and take the backups themselves, with an SSH key of their own. false: `pgaf apply` removes these watchers.',
        ),
      locale: z
        .string()
        .regex(/^(C|[a-z]{2,3}_[A-Z]{2})\.UTF-8$/, {error: 'expected a locale with UTF-8, such as en_US.UTF-8'})
        .optional()
        .describe('How new databases sort and compare text. Default: C.UTF-8. The encoding is always UTF8.'),
      mounts: z
        .array(hostPath('/mnt/archive'))
        .optional()
        .describe('Directories of the hosts that the data nodes see at the same path, such as one for archived WAL.'),
      memory: dockerSize().optional().describe('Memory limit of each container.'),
      shmSize: dockerSize()
        .optional()
        .describe(
          'Size of /dev/shm in each container, which parallel queries and VACUUM use. Default: half of its memory.',
        ),
      patienceSeconds: z
        .int()
        .min(5)
        .max(3600)
        .default(defaultBootstrap.patienceSeconds)
        .describe('How long a container waits for the monitor, and for the primary, before it starts anyway.'),
      automaticRepairs: z
        .boolean()
        .optional()
        .describe('`false` turns off the repairs that the containers run without a confirmation. Default: `true`.'),
    })
    .refine(({failover, parameters}) => failover === undefined || !('wal_sender_timeout' in parameters), {
      path: ['parameters', 'wal_sender_timeout'],
      error:
        '`failover` sets this parameter too. Write it there: `failover: {preset: quick, wal_sender_timeout: SECONDS}`',
    })
    .superRefine(({database: first, databases = []}, context) => {
      const all = [first, ...databases];
      const users = all.flatMap(each => [each?.user, each?.reader, ...(each?.logins ?? [])]);
      for (const [index, each] of all.entries()) {
        const path = index === 0 ? ['database'] : ['databases', index - 1];
        const refuse = (key: string, message: string) =>
          context.addIssue({code: 'custom', path: [...path, key], message});
        if (each?.reader !== undefined && all.some(other => other?.user === each.reader))
          refuse('reader', 'expected a user that owns no database');
        const taken = each?.logins?.find(login => users.indexOf(login) < users.lastIndexOf(login));
        if (taken !== undefined) refuse('logins', `expected a name that no other login has, and not ${taken}`);
      }
      for (const [index, {name}] of databases.entries()) {
        if (![first, ...databases.slice(0, index)].some(each => each?.name === name)) continue;
        context.addIssue({
          code: 'custom',
          path: ['databases', index, 'name'],
          message: 'expected a name that no other database has',
        });
      }
    });
}

function dockerSize() {
  return z.string().regex(sizePattern, {error: 'expected a size such as 2g or 512m'});
}

/** The `bootstrap` section after validation. */
export type BootstrapEntry = z.output<ReturnType<typeof bootstrapSchema>>;

/** The schema of the certificate paths on a host. */
export function certificatesSchema() {
  return z.strictObject({
    authority: hostPath('/etc/pgaf/ca.crt').describe('Certificate of the authority that signed the others.'),
    certificate: hostPath('/etc/pgaf/server.crt').describe("The host's own certificate."),
    key: hostPath('/etc/pgaf/server.key').describe("Its private key; only the image's user and root may read it."),
  });
}

function database() {
  const name = () => z.string().refine(isPlainName, {error: 'expected a plain name in lower case, such as orders'});
  const role = () => name().refine(each => !reservedRoles.includes(each), {error: reservedRoleMistake});
  return z.strictObject({
    name: name().describe('Name of the database.'),
    user: role().describe('Its owner; the application connects as this user.'),
    logins: z
      .array(role())
      .exactOptional()
      .describe("Further users with the owner's rights and passwords of their own: `pgaf connect --login NAME`."),
    reader: role()
      .exactOptional()
      .describe("A further user that may only read the owner's tables, also future ones: `pgaf connect --reader`."),
    from: z
      .array(addressText(from => causeOf(parseAddress(from))))
      .min(1)
      .optional()
      .describe(
        'Addresses from which it connects, as in pg_hba.conf: 10.0.0.0/8, or 10.0.5.7 for one host. Default: the network of the VMs. Required with bridge.',
      ),
  });
}

/** CREATE ROLE refuses these names, also in quotes. A database may have them. */
export const reservedRoles = ['public', 'none'];
export const reservedRoleMistake = 'expected a name that PostgreSQL does not reserve, such as orders';

/** Whether a name is allowed for a database or a user: it needs no quotes, and is not reserved. */
export function isPlainName(name: string): boolean {
  const taken = ['postgres', 'template0', 'template1', 'replication', 'all', 'docker', 'pg_auto_failover'];
  return /^[a-z_][a-z0-9_]{0,62}$/.test(name) && !/^(pg_|pgautofailover|autoctl)/.test(name) && !taken.includes(name);
}
