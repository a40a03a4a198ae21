import {readFileSync, writeFileSync} from 'node:fs';
import {parseDocument} from 'yaml';
import {primaryOf} from '../../lab/clients/witness.ts';
import type {LabServer} from '../../lab/lab.ts';
import {publish, startMirror} from '../../lab/machines/own-mirror.ts';
import {loadNewImage} from '../../upgrade/upgrade-lab.ts';
import type {SoakActionKind} from '../episode.ts';
import type {SoakCluster} from '../soak-cluster.ts';

/**
 * A command of pgaf. `hasHappened` asks the servers whether it has had its effect since a time; undefined if a fault hides that. With `isOwnEffect`,
 * no fault and no other action has that effect. `resume` is what the manual tells a person to type if the command has not ended well.
 */
export type Order = {
  argv(target: LabServer): readonly string[];
  hasHappened(target: LabServer, since: string): Promise<boolean | undefined>;
  isOwnEffect?: true;
  resume?(): Promise<readonly string[]>;
};

/** Whether all servers that answer say yes. */
async function allAgree(
  answers: readonly Promise<string | undefined>[],
  isYes = (answer: string): boolean => answer === 't',
) {
  const given = (await Promise.all(answers)).filter(answer => answer !== undefined);
  return given.length === 0 ? undefined : given.every(isYes);
}

function hasReported({lab, ask}: SoakCluster, since: string, condition: string) {
  return allAgree([
    ask(lab.monitor, `select exists (select from pgautofailover.event where eventtime > '${since}' and ${condition})`),
  ]);
}

function haveStarted({onHost}: SoakCluster, servers: readonly LabServer[], since: string) {
  const starts = servers.map(({host, container}) =>
    onHost(host, "docker inspect -f '{{.State.StartedAt}}' $1", container),
  );
  return allAgree(starts, start => start > since);
}

const onAllNodes = ({lab, ask}: SoakCluster, sql: string) => allAgree(lab.nodes.map(node => ask(node, sql)));

/** Each prepares its action, while the cluster is still healthy. */
export const actions: Readonly<Record<SoakActionKind, (cluster: SoakCluster) => Order | Promise<Order>>> = {
  switchover: cluster => ({
    argv: () => ['switchover', '--yes'],
    hasHappened: (_, since) => hasReported(cluster, since, "reportedstate = 'wait_primary'"),
  }),
  promote: cluster => ({
    argv: ({name}) => ['promote', name, '--yes'],
    hasHappened: ({name}, since) =>
      hasReported(cluster, since, `nodename = '${name}' and reportedstate = 'wait_primary'`),
  }),
  maintenance: cluster => ({
    argv: ({name}) => ['maintenance', 'on', name, '--allow-failover', '--yes'],
    hasHappened: ({name}, since) =>
      hasReported(cluster, since, `nodename = '${name}' and reportedstate = 'maintenance'`),
  }),
  restart: ({ask}) => ({
    argv: ({name}) => ['restart', name, '--yes'],
    hasHappened: (node, since) => allAgree([ask(node, `select pg_postmaster_start_time() > '${since}'`)]),
  }),
  'container restart': cluster => ({
    argv: ({name}) => ['container', 'restart', name, '--yes'],
    hasHappened: (server, since) => haveStarted(cluster, [server], since),
  }),
  'rolling restart': cluster => ({
    argv: () => ['rolling-restart', '--yes'],
    hasHappened: (_, since) => haveStarted(cluster, cluster.lab.nodes, since),
  }),
  async apply(cluster) {
    const setting = "select setting::int from pg_settings where name = 'work_mem'";
    const wanted = Number(await cluster.ask(await primaryOf(cluster.lab), setting)) + 1;
    const document = parseDocument(readFileSync(cluster.file, 'utf8'));
    document.setIn(['clusters', 0, 'bootstrap', 'parameters', 'work_mem'], wanted);
    writeFileSync(cluster.file, document.toString());
    const argv = ['apply', '--rolling', '--yes'];
    return {
      argv: () => argv,
      hasHappened: () => onAllNodes(cluster, `select (${setting}) = ${wanted}`),
      resume: async () => argv,
    };
  },
  async backup({done}) {
    const count = async () => new Set((await done('backup', 'list', '--json')).match(/"name": ?"[^"]*Z"/g)).size;
    const before = await count();
    return {argv: () => ['backup'], hasHappened: async () => (await count()) > before};
  },
  async undo({lab, ask}) {
    const [primary, table] = [await primaryOf(lab), `lost_${Date.now()}`];
    await ask(
      primary,
      `create table ${table} (id int primary key); insert into ${table} select generate_series(1, 5000)`,
    );
    const id = await ask(primary, `delete from ${table}; select txid_current()`);
    const argv = ['undo', String(id), '--yes'];
    const isBack = `select count(*) = 5000 from ${table} having not pg_is_in_recovery()`;
    return {
      argv: () => argv,
      async hasHappened() {
        const answers = (await Promise.all(lab.nodes.map(node => ask(node, isBack)))).filter(Boolean);
        return answers.length === 0 ? undefined : answers.includes('t');
      },
      isOwnEffect: true,
      resume: async () => argv,
    };
  },
  async update({lab, onHost}) {
    const [argv, version] = [['update', '--yes'], String(Date.now())];
    await startMirror(lab);
    await publish(lab, version, ':');
    const versionIn = ({host, container}: LabServer) =>
      onHost(host, 'docker exec $1 dpkg-query --show less', container);
    return {
      argv: () => argv,
      hasHappened: () => allAgree([lab.monitor, ...lab.nodes].map(versionIn), answer => answer.endsWith(version)),
      isOwnEffect: true,
      resume: () => startMirror(lab).then(() => argv),
    };
  },
  async upgrade(cluster) {
    await Promise.all(cluster.lab.hosts().map(({name}) => loadNewImage(cluster.lab, name)));
    await cluster.done('upgrade', '--to', '17', '--rehearse');
    await cluster.done('backup');
    // The faults may have left the primary on the monitor's VM.
    const argv = ['upgrade', '--to', '17', '--yes', '--force'];
    return {
      argv: () => argv,
      hasHappened: () => onAllNodes(cluster, "select version() like 'PostgreSQL 17%'"),
      isOwnEffect: true,
      resume: async () => argv,
    };
  },
};
