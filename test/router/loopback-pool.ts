import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import pg from 'pg';
import {certificateFileName, lookUpStatements} from '../../source/bootstrap/files/router/pool-files.ts';
import {type Router, routerFiles, routerService} from '../../source/bootstrap/files/router/router-service.ts';
import {routerRole} from '../../source/cluster/readings/containers/router-reading.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';
import {freePort} from '../free-port.ts';
import {must} from '../lab/command.ts';
import {withLock} from '../lab/lock.ts';
import {prepareRouterImage} from '../lab/machines/image.ts';
import {installPackages} from '../lab/machines/packages.ts';
import {waitUntil} from '../lab/wait.ts';

export const shopper = {user: 'shopper', password: 'secretSecretSecret', database: 'shop'};
export const poolSize = 3;

export type LoopbackPool = Awaited<ReturnType<typeof loopbackPool>>;

/** Returns a folder with the files of the router's image. */
async function routerRoot(): Promise<string> {
  const image = await prepareRouterImage(() => undefined);
  const root = `${image}.root`;
  await withLock('router-root', async () => {
    if (existsSync(root)) return;
    mkdirSync(`${root}.unfinished/pgaf`, {recursive: true});
    const [{Layers: layers}] = JSON.parse(await must(['tar', '-xOf', image, 'manifest.json']));
    const unpack = 'tar -xOf "$1" "$2" | tar -xC "$3"';
    for (const layer of layers)
      await must(['bash', '-o', 'pipefail', '-c', unpack, 'unpack', image, layer, `${root}.unfinished`], {
        timeout: 600_000,
      });
    renameSync(`${root}.unfinished`, root);
  });
  return root;
}

/** A real PostgreSQL behind the programs of the router's image, on loopback. It needs no lab. */
export async function loopbackPool(place: 'on a VM' | 'beside the application', size = poolSize) {
  await installPackages(() => undefined, [['/usr/lib/postgresql/15/bin/initdb', 'postgresql-15']]);
  const root = await routerRoot();
  const database = await startPrimary(serverPrograms() ?? '', {...shopper, user: 'docker'});
  let server = database.primary;
  async function asSuperuser(...statements: readonly string[]) {
    const client = await server.client();
    const results: pg.QueryResult[] = [];
    try {
      for (const statement of statements) results.push(await client.query(statement));
    } finally {
      await client.end();
    }
    return results.at(-1)?.rows ?? [];
  }
  await asSuperuser(
    ...[shopper.user, routerRole].map(role => `create role ${role} login password '${shopper.password}'`),
    `alter database ${shopper.database} owner to ${shopper.user}`,
  );
  const owner = new pg.Client({...settingsOf(server.port), user: 'docker', database: 'postgres'});
  await owner.connect();
  await owner.query(lookUpStatements.join('\n')).finally(() => owner.end());

  const isOnVm = place === 'on a VM';
  const ports = {port: await freePort(), readPort: await freePort()};
  const pool = {port: await freePort(), size, usesTls: true, looksUpRoles: isOnVm, hasCertificateFile: !isOnVm};
  const nodes = [{name: 'a', address: '127.0.0.1', port: server.port, way: 'direct' as const}];
  const router: Router = {...ports, listens: '127.0.0.1', admits: ['127.0.0.0/8'], nodes, pool};
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-pool-'));
  chmodSync(folder, 0o777);
  for (const [name, text] of routerFiles(router)) writeFileSync(join(folder, name), text);
  const certificateFile = join(server.data, 'server.crt');
  writeFileSync(join(folder, certificateFileName), readFileSync(certificateFile));
  const {environment, ulimits} = routerService(router, 'router');
  const env = {
    ...environment,
    PGUSER: isOnVm ? routerRole : shopper.user,
    PGDATABASE: isOnVm ? 'postgres' : shopper.database,
    PGPASSWORD: shopper.password,
    PGCHANNELBINDING: 'require',
    // The router holds a client of the plain port only this long, so a short outage is a long one for the pool.
    PGAF_HOLD_SECONDS: '1',
    PATH: '/usr/lib/postgresql/17/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  };
  const start = `mount -t proc proc "$1/proc"; mount --rbind /dev "$1/dev"; mount --bind "$2" "$1/pgaf"; mount --bind "$2" "$1/tmp"
    chroot --userspec 65534:65534 "$1" sh /pgaf/router.sh; exit`;
  // Without a limit in the service, Docker 29 gives a container this one.
  const limit = ['prlimit', `--nofile=${ulimits?.nofile ?? '1024:'}`];
  const inside = ['unshare', '--mount', '--pid', '--fork', '--kill-child', 'sh', '-ec', start, 'router', root, folder];
  const program = spawn('setpriv', ['--pdeathsig', 'KILL', ...limit, ...inside], {env});
  const closed = once(program, 'close');
  let log = '';
  for (const stream of [program.stdout, program.stderr])
    stream.on('data', chunk => {
      log += chunk;
    });
  const status = join(folder, 'status');
  const sees = (pattern: RegExp) =>
    waitUntil(`the router sees ${pattern}`, 120_000, () => {
      if (program.exitCode !== null) throw new Error(`the router has ended: ${log}`);
      return existsSync(status) && pattern.test(readFileSync(status, 'utf8'));
    });
  await sees(/a=primary\|running/);
  return {
    plainPort: ports.port,
    poolPort: pool.port,
    certificateFile,
    asSuperuser,
    sees,
    log: () => log,
    /** Runs a command in PgBouncer's own console, which admits only the user that it runs as. */
    async tellPool(command: string) {
      const nobody = ['setpriv', '--reuid', '65534', '--regid', '65534', '--clear-groups'];
      await must([...nobody, 'psql', '-X', '-h', folder, '-p', `${pool.port}`, '-U', 'pgbouncer', '-c', command]);
    },
    /** Keeps PostgreSQL down until `work` has ended. */
    async whileDown(work: () => Promise<unknown>) {
      const startAgain = await server.stop();
      await work();
      server = await startAgain();
    },
    async close() {
      program.kill('SIGKILL');
      await Promise.all([closed, database.close()]);
      rmSync(folder, {recursive: true});
    },
  };
}

/** The settings of node-postgres for the application. */
export function settingsOf(port: number): pg.ClientConfig {
  return {...shopper, host: '127.0.0.1', port, ssl: {rejectUnauthorized: false}};
}
