import {afterAll, afterEach, beforeAll, describe, expect, type TestContext, test} from 'vitest';
import {containers} from '../../source/docker/docker.ts';
import {parseReading} from '../../source/monitor/reading.ts';
import {answerMark, executeStatement, prepareStatement} from '../../source/postgres/reading-query.ts';
import {byText} from './by-text.ts';
import type {Cluster} from './cluster.ts';
import {type ClusterAccess, nameOf, openAccess, pairOf, type QueryRow} from './cluster-access.ts';
import {listenToDocker, listenToMonitor} from './listen.ts';
import {normalise} from './normalise.ts';
import {expectRecorded} from './recorded.ts';
import {shapeText} from './shape.ts';
import {secondsOf, storyOf} from './story.ts';
import {calls, duringMaintenance, type Line, looks, refusals, settings, withoutPrimary} from './texts.ts';

/**
 * The behaviour that the console relies on, tested on both the real and the embedded cluster so that they cannot drift apart. Each test begins and ends
 * with a settled cluster whose primary is pg_node1.
 */
export function contract(open: () => Promise<Cluster>): void {
  let cluster: Cluster;
  let access: ClusterAccess;

  beforeAll(async () => {
    cluster = await open();
    access = openAccess(cluster);
    // The node that is furthest ahead wins an election. Without writes, no node is ahead.
    await cluster.fault('load 0');
    await comeToRest();
  });

  afterEach(() => comeToRest());

  afterAll(async () => {
    await access.close();
    await cluster.close();
  });

  /** Repairs all faults, and makes pg_node1 the primary again. A test's last change shows only in a node's next report. */
  async function comeToRest(): Promise<void> {
    if (!isAtRest(await access.nodes())) await cluster.mend();
    for (const node of await access.nodes())
      if (pairOf(node) === 'maintenance/maintenance') await autoctl(nameOf(node), 'disable maintenance');
    await access.waitFor('rest', isAtRest);
    const began = await access.time();
    if (!is('pg_node1', 'primary/primary')(await access.nodes()))
      await autoctl('pg_monitor', 'perform promotion --name pg_node1');
    const isOver = (nodes: readonly QueryRow[]) => nodes.every(node => Number(node.reported_at) > began);
    await access.waitFor('rest', nodes => isAtRest(nodes) && isOver(nodes) && is('pg_node1', 'primary/primary')(nodes));
  }

  const argvOf = (command: string) => ['pg_autoctl', ...command.split(' ').filter(word => word !== '')];

  /** From a table of state changes, only the rows of `node` are kept, because the position and presence of the other rows is random. */
  async function autoctl(container: string, command: string, node?: string): Promise<string> {
    const {exitCode, stdout, stderr} = await access.inContainer(container, argvOf(command));
    const parts = [
      `$ ${container}: pg_autoctl ${command}\n`,
      `exit status ${exitCode}\n`,
      ...(stdout === '' ? [] : [`--- standard output\n${changesOf(node, normalise(stdout))}`]),
      ...(stderr === '' ? [] : [`--- standard error\n${normalise(stderr)}`]),
    ];
    return `${parts.join('')}\n`;
  }

  /** Runs the commands concurrently across containers, and in order within each container. */
  async function allOf(lines: readonly Line[]): Promise<string> {
    const texts = new Map<Line, string>();
    const lanes = Map.groupBy(lines, ([container]) => container);
    await Promise.all(
      [...lanes.values()].map(async lane => {
        for (const line of lane) texts.set(line, await autoctl(...line));
      }),
    );
    return lines.map(line => texts.get(line)).join('');
  }

  /** Returns what happens during `run`, which receives the last earlier event. The duration by the monitor's clock is attached to the test. */
  async function story({annotate}: TestContext, run: (before: number) => Promise<void>): Promise<string> {
    const before = await access.lastEvent();
    await run(before);
    const events = await access.events(before);
    await annotate(`${cluster.kind}: ${secondsOf(events).toFixed(1)} s`);
    return storyOf(events);
  }

  const rest = () => access.waitFor('rest', isAtRest);

  describe('the simulator and a real cluster agree on the output of pg_autoctl', () => {
    test('on an idle cluster', async () => {
      expectRecorded(cluster, 'looks', await allOf(looks));
    });

    test('for a refused command', async () => {
      expectRecorded(cluster, 'refusals', await allOf(refusals));
      expect(isAtRest(await access.nodes())).toBe(true);
    });
  });

  describe('the simulator and a real cluster agree on the rows', () => {
    test('of the monitor', async () => {
      expectRecorded(cluster, 'monitor-reading', shapeText(await access.reading()));
    });

    test('of the monitor, whose own function gives the synchronous standbys that pgaf computes', async () => {
      // Call this only on a settled cluster: in a group of two without a writable node, it crashes the monitor.
      await rest();
      const read = parseReading(await access.reading(), 'default');
      if (!read.ok) throw new Error(read.problem.message);
      const call = "select pgautofailover.synchronous_standby_names('default', 0)";
      const asked = ['psql', '-XqAt', '-p', '6000', '-d', 'pg_auto_failover', '-c', call];
      const {stdout} = await access.inContainer('pg_monitor', asked);
      expect(stdout).toMatch(/^ANY 1 \(/);
      expect(read.value.reading.synchronousStandbyNames).toBe(stdout.trim());
    });

    test('and the refusals of the monitor’s functions', async () => {
      let text = '';
      for (const call of calls) text += await callMonitor(call);
      expectRecorded(cluster, 'monitor-functions', text);
    });

    test('of PostgreSQL', async () => {
      const answerOf = async (container: string) => {
        const psql = ['psql', '-XqAt', '-d', 'postgres'];
        const {stdout} = await access.inContainer(container, psql, prepareStatement + executeStatement(7));
        expect(stdout).toMatch(new RegExp(`^${answerMark} 7 \\{.*\\}\\n$`));
        return shapeText(JSON.parse(stdout.slice(`${answerMark} 7 `.length)));
      };
      expectRecorded(cluster, 'postgres-primary', await answerOf('pg_node1'));
      expectRecorded(cluster, 'postgres-standby', await answerOf('pg_node2'));
    });

    test('of docker', async () => {
      const listed = await containers(access.host('vm3'), ['docker']);
      if (!listed.ok) throw new Error(listed.problem.message);
      const missing = await access.run('vm3', ['docker', 'inspect', '--format', '{{.State.Running}}', 'nothing']);
      const text = [shapeText(listed.value), `${missing.exitCode} ${missing.stdout}${missing.stderr}`].join('\n');
      expectRecorded(cluster, 'docker', text);
    });
  });

  describe('the simulator and a real cluster agree on the events and output of', () => {
    test('a switchover, and the promotion of the one that was the primary before', async context => {
      const listener = await listenToMonitor(access);
      let said = '';
      const there = await story(context, async () => {
        said = await autoctl('pg_monitor', 'perform switchover', 'pg_node2');
        await access.waitFor(
          'pg_node2 is the primary',
          nodes => isAtRest(nodes) && is('pg_node2', 'primary/primary')(nodes),
        );
      });
      await listener.close();
      expectRecorded(cluster, 'switchover', `${said}${there}`);
      expectRecorded(cluster, 'notifications', listener.shapes());
      const back = await story(context, async () => {
        said = await autoctl('pg_monitor', 'perform promotion --name pg_node1', 'pg_node1');
        await rest();
      });
      expectRecorded(cluster, 'promotion', `${said}${back}`);
    });

    test('a failover that finds no candidate until one returns from maintenance', async context => {
      let said = '';
      const text = await story(context, async before => {
        await autoctl('pg_node2', 'enable maintenance');
        await autoctl('pg_node3', 'enable maintenance');
        said += withoutTable(await autoctl('pg_monitor', 'perform failover --wait 1'));
        await access.waitForEvent('pg_node1', 'report_lsn/report_lsn', before);
        said += await allOf(withoutPrimary);
        await autoctl('pg_node3', 'disable maintenance');
        await access.waitForEvent('pg_node3', 'primary/primary', before);
        await autoctl('pg_node2', 'disable maintenance');
        await rest();
      });
      expectRecorded(cluster, 'without-candidate', `${said}${text}`);
    });

    test('maintenance of a standby', async context => {
      let said = '';
      const text = await story(context, async () => {
        said += await autoctl('pg_node2', 'enable maintenance');
        said += await autoctl('pg_node2', 'enable maintenance');
        said += await autoctl('pg_node2', 'disable maintenance', 'pg_node2');
        await rest();
      });
      expectRecorded(cluster, 'maintenance-standby', `${said}${text}`);
    });

    test('maintenance of the primary, whose PostgreSQL is down meanwhile, and of the last standby', async context => {
      let said = '';
      const text = await story(context, async () => {
        said += await autoctl('pg_node1', 'enable maintenance --allow-failover', 'pg_node1');
        await access.waitFor(
          'pg_node2 is the primary, pg_node3 its secondary',
          nodes =>
            is('pg_node1', 'maintenance/maintenance')(nodes) &&
            is('pg_node2', 'primary/primary')(nodes) &&
            is('pg_node3', 'secondary/secondary')(nodes),
        );
        said += await allOf(duringMaintenance);
        said += await psql('pg_node1', 'select 1', ['-X', '-d', 'postgres']);
        said += await autoctl('pg_node3', 'enable maintenance', 'pg_node3');
        await access.waitFor('both are in maintenance', is('pg_node3', 'maintenance/maintenance'));
        said += await autoctl('pg_node2', 'enable maintenance --allow-failover');
        said += await autoctl('pg_node3', 'disable maintenance', 'pg_node3');
        said += await autoctl('pg_node1', 'disable maintenance', 'pg_node1');
        await rest();
      });
      expectRecorded(cluster, 'maintenance-primary', `${said}${text}`);
    });

    test('settings', async context => {
      const text = await story(context, async () => {
        for (const call of settings) {
          expect(await callMonitor(call)).toContain('exit status 0');
          await rest();
        }
      });
      expectRecorded(cluster, 'settings', text);
    });

    test('configuration that is read again, and PostgreSQL of a standby that is restarted', async () => {
      const said = await allOf([
        ['pg_node2', 'reload'],
        ['pg_node2', 'do service restart postgres'],
      ]);
      await rest();
      expectRecorded(cluster, 'restarted', said.replaceAll(/^\d+$/gm, 'PID'));
    });

    test('a node that is dropped: its container starts again, and it joins as it was', async context => {
      const text = await story(context, async () => {
        expect(await autoctl('pg_monitor', 'drop node --name pg_node2 --wait 0')).toContain('exit status 0');
        await rest();
      });
      // A last health check of a node that was just restarted may still be under way, which is not the recorded case.
      const late =
        /^.* to catchingup after it became unhealthy\.\n|^ *catchingup\/dropped New state is reported .*\n/gm;
      expectRecorded(cluster, 'dropped', text.replaceAll(late, ''));
    });

    test('a monitor that stops and starts', async context => {
      let said = '';
      const text = await story(context, async () => {
        await cluster.fault('stop pg_monitor');
        said += await autoctl('pg_node1', 'show state');
        said += await autoctl('pg_node1', 'perform failover');
        await cluster.fault('start pg_monitor');
        await rest();
      });
      expectRecorded(cluster, 'monitor-stopped', `${said}${text}`);
    });

    test('the container of a standby that is killed, and one that is stopped', async context => {
      const docker = await listenToDocker(access, 'vm2');
      // A keeper's first report is that its PostgreSQL is not running yet.
      const told = await story(context, async before => {
        await cluster.fault('kill pg_node2');
        await docker.until(2);
        await cluster.fault('start pg_node2');
        await access.waitForEvent('pg_node2', 'secondary/catchingup', before);
        await rest();
      });
      const toldAgain = await story(context, async before => {
        await cluster.fault('stop pg_node2');
        await docker.until(6);
        await cluster.fault('start pg_node2');
        await access.waitForEvent('pg_node2', 'secondary/catchingup', before);
        await rest();
      });
      const heard = await docker.until(7);
      docker.close();
      expectRecorded(cluster, 'container-stopped', `${heard}${told}${toldAgain}`);
    });

    test('a standby whose machine loses power and gets it back', async context => {
      const text = await story(context, async before => {
        await cluster.fault('poweroff vm2');
        await access.waitForEvent('pg_node2', 'secondary/catchingup', before);
        await cluster.fault('poweron vm2');
        await rest();
      });
      expectRecorded(cluster, 'power-standby', text);
    });

    test('a primary whose machine loses power and gets it back', async context => {
      let said = '';
      const text = await story(context, async before => {
        await cluster.fault('poweroff vm1');
        await access.waitForEvent('pg_node1', 'primary/demote_timeout', before);
        // Timing decides which of the other nodes is further ahead.
        said += (await autoctl('pg_monitor', 'show state')).replaceAll(/^pg_node[23] .*\n/gm, '');
        await access.waitForEvent('pg_node2', 'primary/primary', before);
        await cluster.fault('poweron vm1');
        await rest();
      });
      expectRecorded(cluster, 'power-primary', `${said}${text}`);
    });
  });

  function callMonitor(call: string): Promise<string> {
    const options = ['-X', '-A', '-p', '6000', '-d', 'pg_auto_failover', '-t', '-v', 'ON_ERROR_STOP=1'];
    return psql('pg_monitor', `SELECT pgautofailover.${call}`, options);
  }

  async function psql(container: string, statement: string, options: readonly string[]): Promise<string> {
    const {exitCode, stdout, stderr} = await access.inContainer(container, ['psql', ...options, '-c', statement]);
    return `$ ${container}: ${statement}\nexit status ${exitCode}\n${normalise(`${stdout}${stderr}`)}\n`;
  }
}

/** Whether a primary and two secondaries are all healthy and in their assigned states. */
function isAtRest(nodes: readonly QueryRow[]): boolean {
  const states = nodes.map(node => String(node.reportedstate)).toSorted(byText);
  const settled = nodes.every(node => node.health === 1 && node.reportedstate === node.goalstate);
  return settled && states.join(' ') === 'primary secondary secondary';
}

function is(name: string, pair: string): (nodes: readonly QueryRow[]) => boolean {
  return nodes => nodes.some(node => nameOf(node) === name && pairOf(node) === pair);
}

function changesOf(node: string | undefined, text: string): string {
  if (node === undefined) return text;
  const lines = text.split('\n').filter(line => !line.startsWith('HH:MM:SS | ') || line.includes(`| ${node} |`));
  return lines.filter((line, index) => line === '' || line !== lines[index - 1]).join('\n');
}

/** Removes the table of state changes, because its length at the timeout is random. */
function withoutTable(text: string): string {
  return text.replace(/--- standard output.*?(?=--- standard error)/s, '');
}
