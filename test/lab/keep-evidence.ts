import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {beforeEach} from 'vitest';
import {beforeRestore, type Lab, type LabServer, openedLabs} from './lab.ts';
import {repositoryDirectory} from './places.ts';

// Runs with each file that has a lab. The lab is removed at the end, so a test that fails saves what the cluster has logged in its time.

beforeEach(({task}) => {
  const since = new Date().toISOString();
  let saving: Promise<void> | undefined;
  const saveIfFailed = async () => {
    if (task.result?.state !== 'fail') return;
    saving ??= save(task.fullName, since);
    await saving;
  };
  beforeRestore.add(saveIfFailed);
  return async () => {
    beforeRestore.delete(saveIfFailed);
    await saveIfFailed();
  };
});

async function save(title: string, since: string): Promise<void> {
  for (const lab of openedLabs()) {
    const logs = await Promise.all([lab.monitor, ...lab.nodes].map(server => logsOf(lab, server, since)));
    const file = join(repositoryDirectory, `failed-${lab.name}-${Date.now()}.log`);
    writeFileSync(file, [title, await eventsOf(lab, since), ...logs].join('\n\n'));
    console.error(`The events and logs of lab ${lab.name} are in ${file}`);
  }
}

async function eventsOf(lab: Lab, since: string): Promise<string> {
  const fields = 'eventtime, nodename, reportedstate, goalstate, reportedtli, reportedlsn, description';
  const sql = `select ${fields} from pgautofailover.event where eventtime > '${since}' order by eventid`;
  return lab.monitorQuery(sql).then(rows => rows.map(row => Object.values(row).join(' ')).join('\n'), String);
}

async function logsOf(lab: Lab, {host, container}: LabServer, since: string): Promise<string> {
  const ofPostgres = ['sh', '-c', 'tail -n 300 "$PGDATA"/startup.log $(ls -t "$PGDATA"/log/*.log | head -n 3)'];
  const read = async () => [
    await lab.exec(host, ['docker', 'logs', '--timestamps', '--since', since, container]),
    await lab.dockerExec(host, container, ofPostgres),
  ];
  const text = await read().then(results => results.map(({stdout, stderr}) => stdout + stderr).join('\n'), String);
  return `== ${container} on ${host}\n${text}`;
}
