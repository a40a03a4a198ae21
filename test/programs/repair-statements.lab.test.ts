import {expect, test} from 'vitest';
import {startScriptValues} from '../../source/bootstrap/files/start-script.ts';
import {programText} from '../../source/programs/program-text.ts';
import {ended, spawnPgaf} from '../commands/run-pgaf.ts';
import {monitorPsql} from '../lab/cluster.ts';
import {planOf} from '../lab/lab.ts';
import {sharedLab} from '../lab/shared-lab.ts';

const lab = await sharedLab();
const statementOf = (name: string) => programText(`start-script/repairs/${name}.sql`, startScriptValues);

/** A copy of the monitor's table, during an election. */
const election = `
create temporary table node as table pgautofailover.node with no data;
insert into node (nodeid, nodename, reportedstate, goalstate) values
  (1, 'first', 'report_lsn', 'fast_forward'), (2, 'second', 'demote_timeout', 'draining'), (3, 'third', 'report_lsn', 'report_lsn');
update node set formationid = 'default', groupid = 0, candidatepriority = 50, health = 1, reporttime = now()`;

/** The nodes that a statement names after a change to that election, and then a column of each node. */
async function outcome(statement: string, change: string, column: string): Promise<readonly string[]> {
  const {host, container, port} = lab.monitor;
  const onCopies = statement.replaceAll('pgautofailover.', 'pg_temp.');
  const commands = [`${election}; ${change}`, onCopies, `select ${column} from node order by nodeid`];
  const psql = ['psql', '-XAtq', '-p', String(port), '-d', 'pg_auto_failover'];
  const {stdout, stderr} = await lab.dockerExec(host, container, [...psql, ...commands.flatMap(sql => ['-c', sql])]);
  expect(stderr).not.toContain('ERROR');
  return stdout.match(/^\S+/gm) ?? [];
}

const shifted = ['-101', '100', '181'];

test.each([
  ['are restored beside a primary', "'primary', 'primary', 0", ['first', 'third', '0', '100', '80']],
  ['stay while the primary steps down', "'primary', 'draining', 0", shifted],
  ['stay while a node is promoted', "'stop_replication', 'wait_primary', 0", shifted],
  ['stay if only another group has a primary', "'primary', 'primary', 1", shifted],
])('the priorities of a switchover %s', async (_, second, expected) => {
  const change = `update node set candidatepriority = (array[${shifted}])[nodeid];
    update node set (reportedstate, goalstate, groupid) = (${second}) where nodeid = 2`;
  expect(await outcome(statementOf('restore-priority'), change, 'candidatepriority')).toEqual(expected);
});

test.each([
  ['only it is silent', 'third', '3', 't'],
  ['the monitor stalls', 'second', '1, 2, 3', 'f'],
  ['it is the first of two silent standbys', 'second', '2, 3', 't'],
  ['it is the second of two silent standbys', 'third', '2, 3', 'f'],
])('a standby restarts only when that is safe: if %s', async (_, me, silent, expected) => {
  const statement = statementOf('keeper-is-to-blame').replace(":'me'", `'${me}'`).replace(":'formation'", "'default'");
  const change = `update node set goalstate = 'secondary' where nodeid > 1;
    update node set reporttime = now() - interval '1 min' where nodeid in (${silent})`;
  expect(await outcome(statement, change, 'null')).toEqual([expected]);
});

test('the container of the monitor restores a priority, and the timeline shows that', async () => {
  const shift = "update pgautofailover.node set candidatepriority = -51 where nodename = 'pg_node2'";
  expect(await monitorPsql(planOf(lab.name), shift)).toMatchObject({exitCode: 0});
  await lab.waitFor(
    nodes => nodes.some(node => node.nodename === 'pg_node2' && node.candidate_priority === 50),
    120_000,
  );
  const {stdout} = await ended(spawnPgaf(lab.directory, '--config', lab.configFile, 'triage', '--json'));
  expect(stdout).toMatch(/automatic repair shifted-priority on [^:]+: pg_node2 has its candidate priority 50/);
});
