import {existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {parse, stringify} from 'yaml';
import {openPhone} from '../bootstrap/watchers/first-user.ts';
import {ended, spawnPgaf} from '../commands/run-pgaf.ts';
import {hastenCheckpoints} from '../lab/cluster.ts';
import {must, plainEnvironment} from '../lab/command.ts';
import {type Lab, type LabServer, planOf, raiseLab} from '../lab/lab.ts';
import {giveDisks} from '../lab/machines/own-disks.ts';
import {released} from '../lab/program/released.ts';
import {loadRouterImage} from '../router/pooled-lab.ts';
import type {ClusterShape} from './episode.ts';

export type SoakCluster = Awaited<ReturnType<typeof soakCluster>>;

/** A cluster with all parts: routers, pools, watchers and an archive. A lab with a `standing` name is kept, and used again. `createdBy` is the commit of an older pgaf. */
export async function soakCluster(shape: ClusterShape, standing?: string, createdBy?: string) {
  const lab = await raiseLab({
    name: standing ?? `soak-${process.pid}`,
    shape: shape.nodes === 2 ? 'two' : 'three',
    suite: shape.postgres === 17 ? 'trixie' : 'bookworm',
    bare: true,
    ...(standing === undefined && {owner: process.pid}),
  });
  const home = join(lab.directory, 'person');
  const file = join(home, 'pgaf.yaml');
  const phone = await openPhone(lab);
  const start = (...argv: readonly string[]) => spawnPgaf(home, ...argv);
  const pgaf = (...argv: readonly string[]) => ended(start(...argv));
  async function done(...argv: readonly string[]): Promise<string> {
    const {exitCode, stdout, stderr} = await pgaf(...argv);
    if (exitCode !== 0) throw new Error(`pgaf ${argv.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  }
  /** The output of a shell script on a host. Undefined if it fails, or if the host is off. */
  async function onHost(host: string, script: string, ...words: readonly string[]): Promise<string | undefined> {
    const result = await lab.exec(host, ['sh', '-c', script, 'sh', ...words], {timeout: 10_000}).catch(() => undefined);
    return result?.exitCode === 0 ? result.stdout.trim() : undefined;
  }
  /** The answer of a server. Undefined if it gives none. */
  function ask(server: LabServer, sql: string): Promise<string | undefined> {
    const database = server.name === lab.monitor.name ? 'pg_auto_failover' : 'shop';
    return onHost(
      server.host,
      `docker exec ${server.container} psql -XqAt -p ${server.port} -d ${database} -c "$1"`,
      sql,
    );
  }
  if (!existsSync(file)) {
    for (const folder of [home, join(lab.directory, 'archive')]) mkdirSync(folder, {recursive: true});
    await giveDisks(lab, '100G');
    await loadRouterImage(lab);
    writeFileSync(file, configurationOf(lab, shape, phone.url));
    if (createdBy === undefined) await done('bootstrap', '--yes');
    else
      await must([...(await released(createdBy)), 'bootstrap', '--yes', '--config', file], {
        env: {...plainEnvironment, HOME: home},
        timeout: 1_200_000,
      });
    await hastenCheckpoints(planOf(lab.name));
  }
  const password: string = JSON.parse(await done('connect', '--json', '--show-password')).password;
  return {
    lab,
    shape,
    file,
    phone,
    login: {user: 'shop', database: 'shop', password},
    start,
    pgaf,
    done,
    onHost,
    ask,
    async close() {
      phone.close();
      if (standing === undefined) await lab.down();
    },
  };
}

function configurationOf(lab: Lab, {failover}: ClusterShape, webhook: string): string {
  const [cluster] = parse(readFileSync(lab.configFile, 'utf8')).clusters;
  const bootstrap = {
    database: {name: 'shop', user: 'shop'},
    failover,
    router: {pool: {size: 10}},
    watch: true,
    // pg_rewind copies all WAL that the primary keeps.
    parameters: {wal_keep_size: '256MB'},
  };
  const hosts = cluster.hosts.map((host: object) => ({...host, user: 'oncall'}));
  const backup = {archive: {folder: join(lab.directory, 'archive')}};
  return stringify({clusters: [{...cluster, name: 'shop', hosts, bootstrap, backup, notify: [{webhook}]}]});
}
