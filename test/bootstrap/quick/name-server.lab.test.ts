import {readFileSync, writeFileSync} from 'node:fs';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {parseDocument} from 'yaml';
import {witness} from '../../lab/clients/witness.ts';
import {plainEnvironment, run} from '../../lab/command.ts';
import {movePrimary} from '../../lab/faults/move-primary.ts';
import {type Lab, raiseLab} from '../../lab/lab.ts';
import {installPackages} from '../../lab/machines/packages.ts';
import {removeLab} from '../../lab/machines/remove.ts';
import {builtProgram} from '../../lab/program/built-program.ts';
import {setFailover} from '../../lab/program/failover.ts';
import {failover, losses, pgaf, startTimes} from './quick-lab.ts';

const minutes = 60_000;

describe('`failover: quick`, and a monitor whose name is only in a name server on its own VM', () => {
  const name = `dns-${process.pid}`;
  let lab: Lab;
  beforeAll(async () => {
    await installPackages(() => undefined, [['dnsmasq', 'dnsmasq-base']]);
    lab = await raiseLab({name, bare: true, owner: process.pid});
    const {address = ''} = lab.hosts().find(host => host.name === lab.monitor.host) ?? {};
    const server = ['--conf-file', '--no-resolv', '--no-hosts', '--local=/test/', '--bind-interfaces'];
    await lab.exec('vm3', ['dnsmasq', ...server, `--listen-address=${address}`, `--host-record=db3.test,${address}`]);
    const useServer = `echo nameserver ${address} >/etc/resolv.conf; sed -i 's/^${address} /127.0.1.1 /' /etc/hosts`;
    for (const host of lab.hosts()) await lab.exec(host.name, ['sh', '-c', useServer]);
    const file = parseDocument(readFileSync(lab.configFile, 'utf8'));
    file.setIn(['clusters', 0, 'hosts', 2, 'clusterAddress'], 'db3.test');
    writeFileSync(lab.configFile, file.toString());
    await setFailover(lab, 'quick');
  }, 20 * minutes);
  afterAll(() => removeLab(name));

  const flaw = async () => {
    const argv = [
      process.execPath,
      await builtProgram(() => undefined),
      'status',
      '--json',
      '--config',
      lab.configFile,
    ];
    const {stdout} = await run(argv, {env: {...plainEnvironment, HOME: lab.directory}, timeout: minutes});
    return JSON.parse(stdout).findings.find(({code}: {code: string}) => code === 'unsafe-timeouts');
  };

  test('is a finding while a node asks DNS, until a bootstrap repairs that without a restart', async () => {
    expect(await flaw()).toBeUndefined();
    const address = 'postgresql://autoctl_node@db3.test:6000/pg_auto_failover?sslmode=require';
    const useName = `pg_autoctl config set pg_autoctl.monitor '${address}' && pg_autoctl reload`;
    for (const {host, container} of lab.nodes) await lab.dockerExec(host, container, ['sh', '-c', useName]);
    expect((await flaw()).evidence.join('\n')).toContain('asks DNS for the name of the monitor');
    const before = await startTimes(lab);
    expect(await pgaf(lab, 'bootstrap', '--yes')).toContain('without DNS');
    expect(await flaw()).toBeUndefined();
    expect(await startTimes(lab)).toEqual(before);
  });

  test('stops a primary that is cut off from that name server too, before another node accepts writes', async () => {
    await movePrimary(lab, 'pg_node1');
    const seen = await witness(lab, async () => {
      const {lastOfOld, firstOfNew} = await failover(lab, losses['a partition']);
      console.log(
        `without DNS: the old primary stopped ${(firstOfNew - lastOfOld).toFixed(1)} s before the new one began`,
      );
      expect(lastOfOld).toBeLessThan(firstOfNew);
    });
    expect(seen.lostRows).toBe(0);
  });
});
