import {readFileSync} from 'node:fs';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {z} from 'zod';
import {ended} from '../commands/run-pgaf.ts';
import {waitUntil} from '../lab/wait.ts';
import {watchArgv} from './argv-watch.ts';
import {type BareLab, bareLab, killed} from './bare-lab.ts';
import {interruptEach} from './interrupting.ts';

/*
 * On three bare machines, one after the other: what is refused; a bootstrap whose machines lose power; another one that is killed at every step of every host; and on
 * the cluster that this has made, power cuts. From the environment, for a thorough look:
 *   PGAF_CUT_AT=every     power is cut at every step of a host, not only where a container starts
 *   PGAF_TEST_BARE_LAB    the name of a bare lab that stands
 */
const minutes = 60_000;
const cutAtEvery = process.env.PGAF_CUT_AT === 'every';
const machines = ['vm1', 'vm2', 'vm3'] as const;
let bare: BareLab;

beforeAll(async () => {
  bare = await bareLab({
    patienceSeconds: 15,
    database: {name: 'shop', user: 'shopper'},
    parameters: {work_mem: '8MB', max_connections: '120'},
    hba: ['hostssl all all 192.168.0.0/16 scram-sha-256'],
  });
});
afterAll(() => bare.down());

async function inside(host: string, script: string): Promise<string> {
  return (await bare.lab.exec(host, ['sh', '-c', script])).stdout;
}

describe('three bare machines', () => {
  test('a bootstrap that cannot work is refused with a fix, and creates nothing', async () => {
    const image = 'pgaf-postgres:15';
    const listener = '$s = IO::Socket::INET->new(LocalPort => 5432, Listen => 1); sleep 600';
    await inside('vm1', 'mount -t tmpfs -o size=1g tmpfs /var/lib/docker/volumes');
    await inside('vm2', `perl -MIO::Socket::INET -e '${listener}' >/dev/null 2>&1 & echo $! > /run/taken`);
    await Promise.all(machines.map(host => inside(host, `docker tag ${image} kept:1 && docker rmi ${image}`)));
    await waitUntil('port 5432 is taken', minutes, async () =>
      /:1538 .* 0A /.test(await inside('vm2', 'cat /proc/net/tcp')),
    );
    const {exitCode, stderr} = await ended(bare.startAs({vm3: 'nodocker'}, '--yes'));
    await inside('vm1', 'umount /var/lib/docker/volumes');
    await inside('vm2', 'kill "$(cat /run/taken)"');
    await Promise.all(machines.map(host => inside(host, `docker tag kept:1 ${image} && docker rmi kept:1`)));
    expect(exitCode).toBe(4);
    for (const words of [
      /vm1: only 1\.0 GB of disk space is free.*\n.*delete files or add a disk/,
      /Build pgaf-postgres:15 on vm1/,
      /vm2: port 5432, needed by pg_node2, is already in use by perl \(process \d+\)\n.*stop it/,
      /vm3: no permission.*\n.*usermod -aG docker/,
      /Nothing was changed/,
    ])
      expect(stderr).toMatch(words);
    expect(await inside('vm1', 'ls /opt/pgaf')).toBe('');
  });

  test("another cluster's data in the volume of a node is left alone", async () => {
    const volume = `${bare.lab.name}_pg_node2`;
    const initdb = `docker run --rm --user root -v ${volume}:/v --entrypoint sh pgaf-postgres:15 -c`;
    await inside('vm2', `${initdb} 'chown docker /v && su docker -c "/usr/lib/postgresql/15/bin/initdb -D /v/pgaf"'`);
    const {exitCode, stderr} = await ended(bare.start('--yes'));
    const data = await inside(
      'vm2',
      `docker run --rm -v ${volume}:/v --entrypoint cat pgaf-postgres:15 /v/pgaf/PG_VERSION`,
    );
    await inside('vm2', `docker volume rm ${volume}`);
    expect([exitCode, stderr]).toEqual([
      4,
      expect.stringMatching(
        /system identifier \d+; the first node starts without data\n.*delete this data yourself: pgaf does not/,
      ),
    ]);
    expect(data).toBe('15\n');
  });
});

/**
 * Expects three nodes, each registered once, no promotion, and nothing to do for a further run. Node IDs may have gaps, because PostgreSQL skips
 * sequence values after a power cut.
 */
async function expectMadeOnce() {
  const nodes = await bare.settled();
  expect(nodes.map(node => [node.nodename, node.current_group_state, node.reported_tli])).toEqual([
    ['pg_node1', 'primary', 1],
    ['pg_node2', 'secondary', 1],
    ['pg_node3', 'secondary', 1],
  ]);
  const numbers = await bare.lab.monitorQuery(
    'select nodename, count(distinct nodeid)::int as numbers from pgautofailover.event group by 1 order by 1',
  );
  expect(numbers).toEqual(nodes.map(({nodename}) => ({nodename, numbers: 1})));
  const again = await ended(bare.start('--yes'));
  expect([again.exitCode, again.stderr]).toEqual([0, expect.stringContaining('Nothing to do')]);
  expect(await bare.lab.monitorQuery('select number_sync_standbys from pgautofailover.formation')).toEqual([
    {number_sync_standbys: 1},
  ]);
}

/** Whether a node of these machines acknowledges a row. */
async function writes(among: readonly string[], row: number): Promise<boolean> {
  const sql = `create table if not exists kept (number int primary key); insert into kept values (${row}) on conflict (number) do update set number = ${row}`;
  const ask = async (host: string) => {
    const psql = ['psql', '-Xq', '-v', 'ON_ERROR_STOP=1', '-d', 'postgres', '-c', sql];
    return (await bare.lab.dockerExec(host, `pg_node${host.slice(2)}`, psql, {timeout: 5000})).exitCode === 0;
  };
  return (await Promise.all(among.map(ask))).includes(true);
}

async function rowsOn(host: string): Promise<number> {
  return Number(
    await inside(host, `docker exec pg_node${host.slice(2)} psql -XqAt -d postgres -c 'select count(*) from kept'`),
  );
}

describe('an interrupted bootstrap', () => {
  test(
    'continues after power cuts at the start of a container and during the copy of a standby, and loses no row',
    async () => {
      let rows = 0;
      const interrupted = await interruptEach(
        () => bare.start('--yes'),
        async (title, program, before) => {
          const [host = '', what = ''] = title.split(': ');
          if (before.includes(title) || !machines.some(name => name === host)) return undefined;
          if (!cutAtEvery && !what.startsWith('start ')) return undefined;
          // A start is slow. After any other step, the next one would begin before the power is cut, so the program is paused.
          if (!what.startsWith('start ')) program.kill('SIGSTOP');
          const written = writes(['vm1'], rows);
          if (what === 'start pg_node3') {
            const files = `/var/lib/docker/volumes/${bare.lab.name}_pg_node3/_data/backup/node_*/base`;
            await waitUntil(
              'the base backup begins',
              minutes,
              async () => (await inside(host, `ls -d ${files}`)) !== '',
              20,
            );
          }
          await bare.lab.fault('poweroff', host);
          if (await written) rows += 1;
          await killed(program);
          await bare.lab.fault('poweron', host);
          return title;
        },
      );
      expect(interrupted).toEqual(
        expect.arrayContaining([
          'vm3: start pg_monitor',
          'vm1: start pg_node1',
          'vm2: start pg_node2',
          'vm3: start pg_node3',
        ]),
      );
      await expectMadeOnce();
      expect(rows).toBeGreaterThan(0);
      // The last row may be committed although the power was cut before its acknowledgement.
      if (await writes(['vm1'], rows)) rows += 1;
      for (const host of machines) expect([host, await rowsOn(host)]).toEqual([host, rows]);
    },
    (cutAtEvery ? 15 : 8) * minutes,
  );

  /** The step at which the host is lost. */
  const cutOff = 'vm2: start pg_node2';

  const planned = z.object({plan: z.object({steps: z.array(z.object({kind: z.string()}))})});

  test(
    'continues after a kill at each kind of step and after a lost host, creates nothing twice, and prints no password',
    async () => {
      await bare.strip();
      const {stdout} = await ended(bare.start('--plan', '--json'));
      const steps = planned.parse(JSON.parse(stdout)).plan.steps;
      const watch = await watchArgv(bare.lab);
      const interrupted = await interruptEach(
        () => bare.start('--yes'),
        async (title, program, before) => {
          if (before.includes(title)) return undefined;
          if (title === cutOff) {
            const end = ended(program);
            await bare.lab.fault('partition', 'vm2');
            program.stderr?.resume();
            const {exitCode, stderr} = await end;
            await bare.lab.fault('heal');
            expect([exitCode, stderr]).toEqual([
              1,
              expect.stringMatching(/^failed after .*vm2: [\s\S]+run the same command again to continue/m),
            ]);
            return title;
          }
          await killed(program);
          return title;
        },
      );
      // A setting that is already correct once the nodes exist needs no step, nor does a guard that the monitor has installed itself.
      const certain = steps.filter(({kind}) => kind !== 'setting' && kind !== 'guard');
      expect(interrupted.length).toBeGreaterThanOrEqual(certain.length);
      await expectMadeOnce();
      for (const host of machines) {
        const restarts = await inside(host, 'docker inspect -f "{{.RestartCount}}" $(docker ps -aq) | sort -u');
        expect([host, restarts.trim()]).toEqual([host, '0']);
      }

      const files = '/opt/pgaf/secrets.env /opt/pgaf/application.env';
      const secrets = await inside('vm1', `cat ${files}`);
      const passwords = [...secrets.matchAll(/PASSWORD=(\w+)$/gm)].map(([, password = '']) => password);
      expect(passwords).toHaveLength(3);
      expect((await inside('vm1', `stat -c %a ${files}`)).trim()).toBe('600\n600');
      const plan = await ended(bare.start('--plan', '--json'));
      const places = new Map([
        ['the plan', plan.stdout + plan.stderr],
        [
          'what pgaf said, and keeps here',
          [bare.said(), ...bare.keptFiles().map(file => readFileSync(file, 'utf8'))].join('\n'),
        ],
        ['command lines', await watch.seen()],
      ]);
      for (const host of machines) {
        places.set(`files on ${host}`, await inside(host, 'cat /opt/pgaf/docker-compose.yml /opt/pgaf/gate.sh'));
        places.set(
          `logs on ${host}`,
          await inside(host, 'for each in $(docker ps -q); do docker logs "$each" 2>&1; done'),
        );
        const server =
          'cat /var/lib/docker/volumes/*/_data/pgaf/log/* /var/lib/docker/volumes/*/_data/pgaf/startup.log';
        places.set(`logs of PostgreSQL on ${host}`, await inside(host, server));
      }
      expect(places.get('command lines')).toContain('pg_autoctl create postgres');
      for (const [place, text] of places) {
        expect([place, text.length > 0, passwords.some(password => text.includes(password))]).toEqual([
          place,
          true,
          false,
        ]);
      }
    },
    8 * minutes,
  );
});

describe('the created cluster', () => {
  async function cutAll(): Promise<void> {
    await Promise.all(machines.map(host => bare.lab.fault('poweroff', host)));
  }

  async function failovers(): Promise<number> {
    const [row] = await bare.lab.monitorQuery(
      "select count(*) from pgautofailover.event where goalstate in ('draining', 'prepare_promotion')",
    );
    return Number(row?.count);
  }

  const verdict = z.object({verdict: z.object({level: z.string(), writable: z.boolean().nullable()})});

  async function expectUp(among: readonly string[]): Promise<void> {
    // The monitor may restart the only standby right after the first write, and commits wait for it then.
    const found = await waitUntil('writes are possible, and pgaf says so', 3 * minutes, async () => {
      if (!(await writes(among, 0))) return false;
      const now = verdict.parse(JSON.parse((await bare.run('status', '--json')).stdout)).verdict;
      return now.writable === true && now;
    });
    expect(found.level).toMatch(/healthy|degraded|changing/);
  }

  const roles = (nodes: Awaited<ReturnType<BareLab['settled']>>) =>
    nodes.map(node => [node.nodename, node.current_group_state, node.reported_tli]).sort();

  test(
    'accepts writes after a power cut of all VMs while the monitor stays off, and reconnects when it returns',
    async () => {
      const before = await bare.settled();
      const failed = await failovers();
      await cutAll();
      await Promise.all(['vm1', 'vm2'].map(host => bare.lab.fault('poweron', host)));
      await expectUp(['vm1', 'vm2']);
      await bare.lab.fault('poweron', 'vm3');
      expect(roles(await bare.settled())).toEqual(roles(before));
      expect(await failovers()).toBe(failed);
    },
    6 * minutes,
  );

  test.each(['vm2', 'vm1'])(
    'accepts writes after a power cut of all VMs while %s stays off',
    async dark => {
      await bare.settled();
      await cutAll();
      const others = machines.filter(host => host !== dark);
      await Promise.all(others.map(host => bare.lab.fault('poweron', host)));
      await expectUp(others);
      await bare.lab.fault('poweron', dark);
      await bare.settled();
    },
    8 * minutes,
  );
});
