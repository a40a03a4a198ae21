import {execFileSync} from 'node:child_process';
import {appendFileSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync} from 'node:fs';
import {afterEach, beforeEach, describe, expect, onTestFinished, test, vi} from 'vitest';
import {postgresLogInput} from '../../../source/logs/sources/container-inputs.ts';
import {readPostgresFiles} from '../../../source/logs/sources/postgres-files.ts';
import type {Problem} from '../../../source/outcome/outcome.ts';
import {type FakeDocker, fakeDocker} from '../../docker/fake-docker.ts';
import {type LocalHost, openLocalHost} from '../../docker/local-host.ts';
import {encodeText} from '../encoding/encode-text.ts';

const soon = {timeout: 60_000, interval: 20};

/**
 * A fake `docker exec` that runs its command on this machine, with PGDATA in the folder. As in a container, the command has its own session, and keeps
 * running when `docker exec` is killed.
 */
const script = `
case $1 in
inspect)
  printf '{"Id":"0123456789ab","Name":"/pg_node1","Path":"pg_autoctl","Args":["run"],"Config":{"Env":["PGDATA=%s"]}}' "$folder/data"
  exit;;
cp)
  path=\${2#*:}
  test -e "$path" || { echo "Error response from daemon: Could not find the file $path in container pg_node1" >&2; exit 1; }
  exec tar --sort=name -C "\${path%/*}" -cf - "\${path##*/}";;
esac
test ! -e "$folder/stopped" || { echo 'Error response from daemon: Container 0123456789ab is not running' >&2; exit 1; }
shift
while :; do case $1 in -i) shift;; -e) shift 2;; *) break;; esac; done
shift
PGDATA="$folder/data" setsid --wait "$@"
status=$?
echo $status >>"$folder/ends"
exit $status`;

let fake: FakeDocker;
let host: LocalHost;
let log: ReturnType<typeof readPostgresFiles> | undefined;
let text = '';
let events: string[] = [];
/** How many bytes had arrived when the source reported the end of its existing lines. */
let bytesOfPast: number | undefined;
const clock = {now: Date.now, random: () => 0};
const file = (name: string) => fake.path(`data/log/${name}`);

/** Writes a log file that was last modified `minutesAgo` minutes ago. */
function write(name: string, content: string, minutesAgo: number): void {
  writeFileSync(file(name), content);
  const at = Date.now() / 1000 - minutesAgo * 60;
  utimesSync(file(name), at, at);
}

function read(begin: {lines: number} | {since: number}, follow = false): Promise<Problem | undefined> {
  return new Promise(resolve => {
    log = readPostgresFiles(
      {host, docker: fake.docker, container: 'pg_node1', follow, begin, clock},
      {
        bytes(chunk) {
          text += chunk.toString();
        },
        caughtUp() {
          bytesOfPast = text.length;
        },
        continues: name => events.push(`continues in ${name}`),
        resumed: isExact => events.push(isExact ? 'resumed' : 'resumed, with lines twice'),
        stopped: () => undefined,
        problem: problem => events.push(problem.message),
        ended: resolve,
      },
    );
  });
}

beforeEach(() => {
  fake = fakeDocker(script);
  host = openLocalHost('vm1');
  mkdirSync(fake.path('data/log'), {recursive: true});
  text = '';
  events = [];
  bytesOfPast = undefined;
  write('a.log', '1\n2\n3\n', 30);
  write('b.log', '4\n5\n', 20);
  write('c.log', '6\n7', 10);
});

afterEach(async () => {
  log?.close();
  await host.close();
  fake.remove();
});

describe("PostgreSQL's log files", () => {
  test.each<[{lines: number} | {minutes: number}, string]>([
    [{lines: 100}, '1\n2\n3\n4\n5\n6\n7\n'],
    [{lines: 2}, '5\n6\n7\n'],
    [{minutes: 25}, '4\n5\n6\n7\n'],
    [{minutes: 1}, ''],
  ])('are read from %j on, across rotations', async (begin, expected) => {
    const from = 'lines' in begin ? begin : {since: Date.now() - begin.minutes * 60_000};
    expect(await read(from)).toBeUndefined();
    expect(text).toBe(expected);
  });

  test('are those of the format that PostgreSQL writes', async () => {
    write('c.csv', 'csv\n', 5);
    writeFileSync(fake.path('data/current_logfiles'), 'csvlog log/c.csv\n');
    await read({lines: 9});
    expect(text).toBe('csv\n');
  });

  test('are read after a login banner', async () => {
    fake.write('docker', `#!/bin/sh\nfolder='${fake.path('.')}'\necho Welcome\n${script}`);
    expect(await read({lines: 2})).toBeUndefined();
    expect(text).toBe('5\n6\n7\n');
  });

  test('may be missing', async () => {
    rmSync(fake.path('data/log'), {recursive: true});
    expect(await read({lines: 9})).toBeUndefined();
    rmSync(fake.path('data'), {recursive: true});
    expect((await read({lines: 9}))?.message).toContain('pg_node1');
  });

  test('are followed through a rotation, and after a lost connection from where they were', async () => {
    void read({lines: 1}, true);
    await vi.waitFor(() => expect(text).toBe('6\n'), soon);
    appendFileSync(file('c.log'), ' ends\n8\nhal');
    await vi.waitFor(() => expect(text).toBe('6\n7 ends\n8\n'), soon);
    host.cut({kind: 'closed', message: 'vm1 closed the connection'});
    appendFileSync(file('c.log'), 'f\n');
    host.mend();
    await vi.waitFor(() => expect(text).toBe('6\n7 ends\n8\nhalf\n'), soon);
    expect(events).toEqual(['vm1 closed the connection', 'resumed']);
    write('d.log', '9\n', -1);
    await vi.waitFor(() => expect(text).toBe('6\n7 ends\n8\nhalf\n9\n'), soon);
    expect(events.at(-1)).toBe('continues in d.log');
  });

  test('report when all existing lines have been read, also if there are none', async () => {
    void read({lines: 100}, true);
    await vi.waitFor(() => expect(bytesOfPast).toBe('1\n2\n3\n4\n5\n6\n'.length), soon);
    log?.close();
    rmSync(fake.path('data/log'), {recursive: true});
    text = '';
    void read({lines: 100}, true);
    await vi.waitFor(() => expect(bytesOfPast).toBe(0), soon);
  });

  test('are not followed by a process whose pid PostgreSQL could take for its own', async () => {
    const file = fake.path('data/postmaster.pid');
    // The highest possible pid, which no process has.
    writeFileSync(file, `${readFileSync('/proc/sys/kernel/pid_max', 'utf8').trim()}\n`);
    void read({lines: 1}, true);
    await vi.waitFor(() => expect(readFileSync(fake.path('ends'), 'utf8')).toContain('4\n'), soon);
    expect({text, events}).toEqual({text: '', events: []});
    rmSync(file);
    await vi.waitFor(() => expect(text).toBe('6\n'), soon);
  });

  test.each<[{lines: number} | {minutes: number}, string]>([
    [{lines: 2}, '5\n6\n7\n'.slice(2)],
    [{lines: 100}, '1\n2\n3\n4\n5\n6\n7\n'],
    [{minutes: 22}, '4\n5\n6\n7\n'],
  ])('are copied out of a container that does not run, from %j on', async (begin, expected) => {
    fake.write('stopped', '');
    write('c.csv', 'another format\n', 5);
    writeFileSync(fake.path('data/current_logfiles'), 'csvlog log/c.csv\nstderr log/c.log\n');
    const from = 'lines' in begin ? begin : {since: Date.now() - begin.minutes * 60_000};
    expect(await read(from)).toBeUndefined();
    expect(text).toBe(expected);
  });

  test('may be missing in a container that does not run', async () => {
    fake.write('stopped', '');
    rmSync(fake.path('data/log'), {recursive: true});
    expect(await read({lines: 9})).toBeUndefined();
    expect(text).toBe('');
  });

  test('are read to their end when the container has stopped, and continue from there when it starts', async () => {
    void read({lines: 1}, true);
    await vi.waitFor(() => expect(text).toBe('6\n'), soon);
    host.cut({kind: 'closed', message: 'vm1 closed the connection'});
    appendFileSync(file('c.log'), ' the last words\n');
    fake.write('stopped', '');
    host.mend();
    await vi.waitFor(() => expect(text).toBe('6\n7 the last words\n'), soon);
    rmSync(fake.path('stopped'));
    appendFileSync(file('c.log'), '8\n');
    await vi.waitFor(() => expect(text).toBe('6\n7 the last words\n8\n'), soon);
    // Every try reports the stopped container, and a slow machine makes more tries.
    const changes = events.filter((event, index) => event !== events[index - 1]);
    expect(changes).toEqual(['vm1 closed the connection', expect.stringContaining('not running'), 'resumed']);
  });

  test('are followed into a file whose name has come again, and when the one that is read is emptied', async () => {
    void read({lines: 1}, true);
    await vi.waitFor(() => expect(text).toBe('6\n'), soon);
    write('a.log', '8\n', 5);
    await vi.waitFor(() => expect(text).toBe('6\n7\n8\n'), soon);
    writeFileSync(file('a.log'), 'a longer line\n');
    await vi.waitFor(() => expect(text).toBe('6\n7\n8\na longer line\n'), soon);
    expect(events).toEqual(['continues in a.log', 'resumed, with lines twice']);
  });

  test('end with the current one in a stopped container, also where the names of a large folder do not sort by time', async () => {
    fake.write('stopped', '');
    write('b.log', 'old\n'.repeat(5_000_000), 20);
    write('a.log', 'newest\n', 1);
    fake.write('data/current_logfiles', 'stderr log/a.log\n');
    await read({lines: 1});
    expect(text).toBe('newest\n');
  });

  test('leave no process in the container when the connection is lost', async () => {
    void read({lines: 1}, true);
    await vi.waitFor(() => expect(text).toBe('6\n'), soon);
    // The process's arguments do not name the container, so it is found by its working directory.
    const folders = () => execFileSync('sh', ['-c', 'readlink /proc/[0-9]*/cwd || true'], {stdio: 'pipe'}).toString();
    expect(folders()).toContain(fake.path('data/log'));
    host.cut({kind: 'closed', message: 'vm1 closed the connection'});
    await vi.waitFor(() => expect(folders()).not.toContain(fake.path('data/log')), soon);
  });

  test.each([
    ['windows-1251', 'windows-1251', 'ОШИБКА:  таблица "заказы" не существует'],
    ['ibm866', 'ibm866', 'ERROR:  ы'],
  ])('may have the lines of a database in its encoding: %s, chosen: %s', async (of, encoding, text) => {
    writeFileSync(file('d.log'), encodeText(`2026-05-04 10:20:30 UTC [42] ${text}\n`, of));
    const messages: string[] = [];
    const nothing = () => undefined;
    const ended = await new Promise(resolve => {
      const options = {host, docker: fake.docker, container: 'pg_node1', follow: false, tail: 1, encoding, clock};
      postgresLogInput(options).start({
        entry: ({message}) => messages.push(message),
        ...{caughtUp: nothing, problem: nothing, ended: resolve},
      });
    });
    expect([ended, messages]).toEqual([undefined, [text.slice(text.indexOf(':  ') + 3)]]);
  });
});

describe('the log of a node whose data was copied from another node', () => {
  const startedAt = Math.floor(Date.now() / 1000) * 1000;
  const line = (second: number, message: string) =>
    `${new Date(startedAt + second * 1000).toISOString().replace('T', ' ').replace('Z', ' UTC')} [7] LOG:  ${message}\n`;
  const starting = 'starting PostgreSQL 15.8 on x86_64-pc-linux-gnu, compiled by gcc 12.2.0, 64-bit';
  let messages: string[] = [];

  /** A log as pg_basebackup and pg_rewind copy it: the other node wrote until the last moment, and its clock is slightly ahead. */
  function copy(mark: string, second: number, folder = 'data/log'): void {
    const other = [line(-900, starting), line(second - 5, 'of the other node'), line(second + 2, 'its last line')];
    fake.write(`data/${mark}`, '');
    utimesSync(fake.path(`data/${mark}`), startedAt / 1000 + second, startedAt / 1000 + second);
    fake.write(`${folder}/Mon.log`, [...other, line(second + 1, starting), line(second + 3, 'its own')].join(''));
  }

  function readEntries(follow: boolean, tail = 100): Promise<unknown> {
    return new Promise(resolve => {
      const options = {host, docker: fake.docker, container: 'pg_node1', follow, tail, clock};
      const running = postgresLogInput(options).start({
        entry: ({message, component}) => component === 'pgaf' || messages.push(message),
        ...{caughtUp: () => undefined, problem: () => undefined, ended: resolve},
      });
      const timer = setInterval(running.settle, 20);
      onTestFinished(() => {
        clearInterval(timer);
        running.close();
      });
    });
  }

  beforeEach(() => {
    messages = [];
    for (const name of ['a.log', 'b.log', 'c.log']) rmSync(file(name));
  });

  test.each([
    ['backup_manifest', 'running'],
    ['backup_label.old', 'running'],
    ['backup_label.old', 'stopped'],
  ])('begins with its own start: %s, container %s', async (mark, state) => {
    copy(mark, -100);
    fake.write(state, '');
    await readEntries(false);
    expect(messages).toEqual([starting, 'its own']);
  });

  test('has its last line alone, however soon after the copy it was written', async () => {
    copy('backup_manifest', -100);
    await readEntries(false, 1);
    expect(messages).toEqual(['its own']);
  });

  test('is whole where it is kept outside of PGDATA, which no copy touches', async () => {
    mkdirSync(fake.path('outside'));
    copy('backup_manifest', -100, 'outside');
    fake.write('data/current_logfiles', `stderr ${fake.path('outside')}/Mon.log\n`);
    await readEntries(false);
    expect(messages).toHaveLength(5);
  });

  test.each(['pg_rewind', 'pg_basebackup'])(
    'continues with its own start after %s, while it is followed',
    async how => {
      fake.write('data/log/Mon.log', line(-900, starting) + line(-200, 'before the copy'));
      void readEntries(true);
      await vi.waitFor(() => expect(messages).toEqual([starting, 'before the copy']), soon);
      if (how === 'pg_basebackup') {
        rmSync(fake.path('data'), {recursive: true});
        mkdirSync(fake.path('data/log'), {recursive: true});
      }
      copy('backup_label.old', -100);
      await vi.waitFor(() => expect(messages.at(-1)).toBe('its own'), soon);
      expect(messages).toEqual([starting, 'before the copy', starting, 'its own']);
    },
  );

  test('does not continue with the lines of last week where PostgreSQL appends to them', async () => {
    fake.write('data/log/Mon.log', line(-10, 'yesterday'));
    void readEntries(true);
    await vi.waitFor(() => expect(messages).toEqual(['yesterday']), soon);
    write('Tue.log', line(-6 * 86_400, 'last week') + line(0, 'today'), -1);
    await vi.waitFor(() => expect(messages).toEqual(['yesterday', 'today']), soon);
  });
});
