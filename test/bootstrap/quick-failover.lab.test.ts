import {spawn} from 'node:child_process';
import {readFileSync, writeFileSync} from 'node:fs';
import {availableParallelism, loadavg} from 'node:os';
import {setTimeout as sleep} from 'node:timers/promises';
import {afterAll, afterEach, beforeAll, describe, expect, test} from 'vitest';
import {parseDocument} from 'yaml';
import {type Acknowledgement, watchAcknowledgements} from '../lab/clients/acknowledgements.ts';
import {primaryOf, witness} from '../lab/clients/witness.ts';
import {forgetNode} from '../lab/cluster.ts';
import {plainEnvironment, run} from '../lab/command.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {type Lab, type LabServer, planOf, raiseLab} from '../lab/lab.ts';
import {installPackages} from '../lab/machines/packages.ts';
import {removeLab} from '../lab/machines/remove.ts';
import {makeCluster} from '../lab/program/bootstrap.ts';
import {builtProgram} from '../lab/program/built-program.ts';
import {initConfiguration} from '../lab/program/config-init.ts';
import {setFailover} from '../lab/program/failover.ts';
import {shapeOf} from '../lab/shape.ts';
import {labOfShape} from '../lab/shared-lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {addressOf} from '../serve/metrics/served-address.ts';
import {startServe} from '../serve/run-serve.ts';

const minutes = 60_000;

/** How a primary is lost. The application still reaches a primary that is cut off, so it can see what that one acknowledges. */
const losses = {
  'a power cut': (lab: Lab, {host}: LabServer) => lab.fault('poweroff', host),
  'a partition': async (lab: Lab, {host}: LabServer) => {
    for (const {name} of lab.hosts().toReversed()) if (name !== host) await lab.fault('partition', host, name);
  },
  'a partition from the monitor alone': (lab: Lab, {host}: LabServer) => lab.fault('partition', host, lab.monitor.host),
};

describe('three nodes with `failover: quick`', () => {
  const lab = labOfShape('three');
  beforeAll(() => setFailover(lab(), 'quick'));
  afterEach(() => lab().restore());

  test('go back to standard, and to quick again, without a restart', async () => {
    const before = await startTimes(lab());
    const seen = await witness(lab(), async () => {
      await setFailover(lab(), 'standard');
      await expectTimeouts(lab(), 'standard');
      await setFailover(lab(), 'quick');
      await expectTimeouts(lab(), 'quick');
    });
    expect(seen).toMatchObject({touched: [], lostRows: 0});
    expect(await startTimes(lab())).toEqual(before);
    expect(await pgaf(lab(), 'bootstrap', '--yes')).toContain('Nothing to do');
  });

  test('are read back by `config init`', async () => {
    const {cluster} = await initConfiguration(lab(), {Environment: 'lab'});
    expect(cluster).toMatchObject({bootstrap: {failover: 'quick'}});
  });

  test(
    'pass their timeouts on to a node that joins and to a rebuilt monitor, even if the file does not name them',
    async () => {
      const plan = planOf(lab().name);
      await movePrimary(lab(), 'pg_node1');
      await setFailover(lab(), undefined);
      for (const node of shapeOf(plan).nodes.slice(1, 2)) await forgetNode(plan, node);
      await makeCluster(plan);
      await expectTimeouts(lab(), 'quick');
      await lab().exec('vm3', ['docker', 'rm', '--force', 'pg_monitor']);
      await lab().exec('vm3', ['docker', 'volume', 'rm', `${lab().name}_pg_monitor`]);
      await pgaf(lab(), 'bootstrap', '--rebuild-monitor', '--yes');
      await expectTimeouts(lab(), 'quick');
      await setFailover(lab(), 'quick');
    },
    10 * minutes,
  );

  failsOver(lab, 10);
  outlastsItsMonitor(lab);

  test('stop a primary that has lost the monitor and both standbys, and start it again with the monitor (R19)', async () => {
    await movePrimary(lab(), 'pg_node1');
    const seen = await witness(lab(), async () => {
      await lab().fault('poweroff', 'vm3');
      await keeperLogs(lab(), 'We lost the monitor, but still have a standby');
      await breakNetwork(lab(), 'vm1');
      const watch = watchAcknowledgements(lab());
      await waitUntil(
        'the primary has outlasted a short break',
        minutes,
        () => watch.all.filter(({waited}) => waited).length > 50,
      );
      const began = performance.now();
      await lab().fault('poweroff', 'vm2');
      await keeperLogs(lab(), 'Transition complete: current state is now "demote_timeout"');
      await watch.stop();
      console.log(`R19: the primary stopped ${secondsAfter(began, watch.all.at(-1))} s after its last standby`);
      await Promise.all(['vm2', 'vm3'].map(host => lab().fault('poweron', host)));
    });
    expect(seen.lostRows).toBe(0);
  });

  test(
    'do not fail over in 15 minutes with busy cores and ten breaks of the network of 3 s',
    async () => {
      await movePrimary(lab(), 'pg_node1');
      const since = await lastEvent(lab());
      const loads: number[] = [];
      // Each loop ends with its standard input, so that none outlives this process.
      const loops = Array.from({length: availableParallelism()}, () =>
        spawn('sh', ['-c', 'while :; do :; done & read -r _; kill $!'], {stdio: ['pipe', 'ignore', 'ignore']}),
      );
      const seen = await witness(lab(), async () => {
        for (let round = 0; round < 10; round += 1) {
          await breakNetwork(lab(), round % 5 === 4 ? lab().monitor.host : 'vm1');
          await sleep(87_000);
          loads.push(loadavg()[0] ?? 0);
        }
      }).finally(() => {
        for (const loop of loops) loop.stdin.end();
      });
      const changes = await changesSince(lab(), since);
      console.log(`load average ${loads.map(Math.round).join(' ')}; changes of state: ${changes.length}`);
      expect(changes).toEqual([]);
      expect(seen.lostRows).toBe(0);
    },
    25 * minutes,
  );
});

describe('two nodes with `failover: quick`', () => {
  const lab = labOfShape('two');
  beforeAll(() => setFailover(lab(), 'quick'));
  afterEach(() => lab().restore());

  test('get a finding when somebody shortens a timeout by hand, until a bootstrap repairs it', async () => {
    await ask(lab(), lab().monitor, "alter system set pgautofailover.primary_demote_timeout = '3s'");
    await ask(lab(), lab().monitor, 'select pg_reload_conf()');
    const serve = startServe(temporaryFolder(), lab().configFile, '--listen', '0');
    const address = new URL('/status', await addressOf(serve));
    const status = async () => (await fetch(address)).text();
    await waitUntil('the finding names the values of the nodes', minutes, async () =>
      (await status()).includes('wal_sender_timeout 8 s, network_partition_timeout 2 s'),
    );
    await setFailover(lab(), 'quick');
    await waitUntil('the finding is gone', minutes, async () => {
      const text = await status();
      return text.includes('"level":"healthy"') && !text.includes('unsafe-timeouts');
    });
  });

  failsOver(lab, 3);
  outlastsItsMonitor(lab);

  test('continue without a lost standby, and do not promote it over the commits that it lacks', async () => {
    await movePrimary(lab(), 'pg_node1');
    const seen = await witness(lab(), async () => {
      const watch = watchAcknowledgements(lab());
      await lab().fault('partition', 'vm1', 'vm2');
      await lab().fault('partition', 'vm2', 'vm3');
      const began = performance.now();
      await lab().waitFor(nodes => nodes.some(node => node.current_group_state === 'wait_primary'), minutes);
      const resumed = await waitUntil('commits resume', minutes, () =>
        watch.all.find(({at, waited}) => waited && at > began + 1000),
      );
      console.log(`two nodes: commits waited ${secondsAfter(began, resumed)} s for the lost standby`);
      // The primary acknowledges alone now, and pg_autoctl never stops it in this state.
      await lab().fault('heal');
      await lab().fault('partition', 'vm1', 'vm2');
      await lab().fault('partition', 'vm1', 'vm3');
      await waitUntil('the primary is silent for longer than a failover takes', 2 * minutes, async () => {
        const silent =
          "select from pgautofailover.node where nodename = 'pg_node1' and reporttime < now() - interval '30 s'";
        return (await lab().monitorQuery(silent)).length > 0;
      });
      await watch.stop();
      expect(new Set(watch.all.map(({node}) => node))).toEqual(new Set(['pg_node1']));
      await lab().fault('heal');
    });
    expect(seen.lostRows).toBe(0);
  });
});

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

function failsOver(lab: () => Lab, times: number): void {
  test.each(Object.entries(losses))(
    'accept writes again after %s, and never on two nodes',
    async (name, lose) => {
      const outages: number[] = [];
      for (let round = 0; round < (name.endsWith('alone') ? 1 : times); round += 1) {
        if ((await primaryOf(lab())).host === lab().monitor.host) await movePrimary(lab(), 'pg_node1');
        const seen = await witness(lab(), async () => {
          const {lastOfOld, lastSynchronous, firstOfNew} = await failover(lab(), lose);
          const outage = firstOfNew - lastSynchronous;
          console.log(
            `${name}: no commit for ${outage.toFixed(1)} s; the old primary stopped ${(firstOfNew - lastOfOld).toFixed(1)} s before the new one began; load ${loadavg()[0]}`,
          );
          expect(lastOfOld).toBeLessThan(firstOfNew);
          outages.push(outage);
        });
        expect(seen.lostRows).toBe(0);
        await lab().restore();
      }
      // A slow machine may miss the 20 s that are usual. It still has to be quicker than the standard timeouts alone.
      expect(Math.max(...outages)).toBeLessThan(50);
    },
    times * 4 * minutes,
  );
}

function outlastsItsMonitor(lab: () => Lab): void {
  test('keep their primary when the monitor restarts, and when its VM does', async () => {
    await movePrimary(lab(), 'pg_node1');
    const since = await lastEvent(lab());
    const {host, name} = lab().monitor;
    const seen = await witness(lab(), async () => {
      for (const [away, back, what] of [
        ['stop', 'start', name],
        ['poweroff', 'poweron', host],
      ] as const) {
        await lab().fault(away, what);
        // Longer than all timeouts together.
        await sleep(20_000);
        await lab().fault(back, what);
        await waitUntil('the grace period of the monitor is over', 2 * minutes, async () => {
          const isOver = "select where pg_postmaster_start_time() < now() - interval '15 s'";
          return (
            (
              await lab()
                .monitorQuery(isOver)
                .catch(() => [])
            ).length > 0
          );
        });
      }
    });
    expect((await changesSince(lab(), since)).filter(change => change.startsWith('pg_node1'))).toEqual([]);
    expect(seen.lostRows).toBe(0);
  });
}

/** Makes the primary fail, and returns the seconds at which the nodes acknowledged commits. */
async function failover(lab: Lab, lose: (lab: Lab, primary: LabServer) => Promise<void>) {
  const old = await primaryOf(lab);
  const watch = watchAcknowledgements(lab);
  const ofOld = () => watch.all.filter(({node}) => node === old.name);
  const ofNew = () => watch.all.filter(({node}) => node !== old.name);
  try {
    await waitUntil('the primary acknowledges', minutes, () => new Set(ofOld().map(({waited}) => waited)).size === 2);
    await lose(lab, old);
    await waitUntil('another node acknowledges', 2 * minutes, () => ofNew().length > 10);
  } finally {
    await watch.stop();
  }
  const seconds = (each: Acknowledgement | undefined) => (each?.at ?? Number.NaN) / 1000;
  return {
    lastOfOld: seconds(ofOld().at(-1)),
    lastSynchronous: seconds(ofOld().findLast(({waited}) => waited)),
    firstOfNew: seconds(ofNew()[0]),
  };
}

async function breakNetwork(lab: Lab, host: string): Promise<void> {
  await lab.fault('partition', host);
  await sleep(3000);
  await lab.fault('heal');
}

function secondsAfter(began: number, acknowledgement: Acknowledgement | undefined): string {
  return (((acknowledgement?.at ?? Number.NaN) - began) / 1000).toFixed(1);
}

/** Waits until pg_autoctl of pg_node1 logs this text. */
async function keeperLogs(lab: Lab, text: string): Promise<void> {
  const since = new Date().toISOString();
  await waitUntil(`pg_node1 logs "${text}"`, 2 * minutes, async () => {
    const {stderr} = await lab.exec('vm1', ['docker', 'logs', '--since', since, 'pg_node1']);
    return stderr.includes(text);
  });
}

async function lastEvent(lab: Lab): Promise<number> {
  const [row] = await lab.monitorQuery('select max(eventid) as id from pgautofailover.event');
  return Number(row?.id);
}

async function changesSince(lab: Lab, event: number): Promise<readonly string[]> {
  const sql = `select nodename, description from pgautofailover.event where eventid > ${event} and goalstate <> reportedstate`;
  return (await lab.monitorQuery(sql)).map(({nodename, description}) => `${nodename}: ${description}`);
}

async function ask(lab: Lab, {host, container, port}: LabServer, sql: string): Promise<string> {
  const {stdout} = await lab.dockerExec(host, container, [
    'psql',
    '-XAt',
    '-p',
    String(port),
    '-d',
    'postgres',
    '-c',
    sql,
  ]);
  return stdout.trim();
}

function startTimes(lab: Lab): Promise<readonly string[]> {
  return Promise.all([lab.monitor, ...lab.nodes].map(server => ask(lab, server, 'select pg_postmaster_start_time()')));
}

async function expectTimeouts(lab: Lab, preset: 'quick' | 'standard'): Promise<void> {
  const [demote, sender, partition] = preset === 'quick' ? ['7s', '8s', '2'] : ['30s', '30s', '20'];
  expect(await ask(lab, lab.monitor, 'show pgautofailover.primary_demote_timeout')).toBe(demote);
  for (const node of lab.nodes) {
    const get = ['pg_autoctl', 'config', 'get', 'timeout.network_partition_timeout'];
    expect((await lab.dockerExec(node.host, node.container, get)).stdout.trim()).toBe(partition);
    expect(await ask(lab, node, 'show wal_sender_timeout')).toBe(sender);
  }
}

/** Runs the built pgaf on the lab, and returns its messages. */
async function pgaf(lab: Lab, ...words: readonly string[]): Promise<string> {
  const argv = [process.execPath, await builtProgram(() => undefined), ...words, '--config', lab.configFile];
  const {exitCode, stderr} = await run(argv, {env: {...plainEnvironment, HOME: lab.directory}, timeout: 5 * minutes});
  expect(exitCode, stderr).toBe(0);
  return stderr;
}
