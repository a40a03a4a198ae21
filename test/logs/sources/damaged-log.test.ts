import {afterEach, beforeEach, describe, expect, test, vi} from 'vitest';
import {dockerLogInput} from '../../../source/logs/sources/container-inputs.ts';
import {damageText} from '../../../source/logs/sources/container-log.ts';
import {readLog} from '../../../source/triage/sources/read-log.ts';
import {type FakeDocker, fakeDocker} from '../../docker/fake-docker.ts';
import {type LocalHost, openLocalHost} from '../../docker/local-host.ts';

/**
 * A log in which the line `damage` stands for zero bytes. Depending on its version, Docker stops there silently, stops with an error, or skips some
 * lines.
 */
const script = `
test "$1" = logs || { echo '"'$(cat "$folder/started")'"'; exit; }
since= until=9 tail=all follow=
while test $# -gt 0; do
  case $1 in --since) since=$2;; --until) until=$2;; --tail) tail=$2;; --follow) follow=1;; esac
  shift
done
case $since in *s) since=$(cat "$folder/since");; esac
case $until in *s) until=$(cat "$folder/since");; esac
test "$tail" != all || tail=+1
tail -n "$tail" "$folder/log" | awk -v since="$since" -v until="$until" -v way="$(cat "$folder/way")" '
  $0 == "damage" && way == "fails" { print "error from daemon in stream: Error grabbing logs: invalid character"; exit 1 }
  $0 == "damage" && way == "ends" { exit }
  $0 == "damage" { skipped = 7; next }
  skipped-- <= 0 && $1 >= since && $1 <= until' >&2 || exit 1
test -z "$follow" || exec sleep 1000`;

const begin = Date.parse('2026-11-24T10:00:00Z');
const stamp = (second: number) => new Date(begin + second * 1000).toISOString().replace('Z', '000000Z');
const numbers = (from: number, to: number) => Array.from({length: to - from}, (_, index) => from + index);
const texts = (from: number, to: number) => numbers(from, to).map(second => `line ${second}`);
const lines = (from: number, to: number) => numbers(from, to).map(second => `${stamp(second)} line ${second}\n`);

let fake: FakeDocker;
let host: LocalHost;

function input(options: {tail?: number; since?: number; follow?: boolean}) {
  if (options.since !== undefined) fake.write('since', stamp(options.since));
  const clock = {now: Date.now, random: () => 0};
  const since = options.since === undefined ? undefined : Date.now() - 5000;
  const {tail, follow = false} = options;
  return dockerLogInput({host, docker: fake.docker, container: 'pg_node1', follow, tail, since, clock});
}

async function read(options: Parameters<typeof input>[0]) {
  const {entries, problem} = await readLog(input(options), 200_000, 1000);
  return {messages: entries.map(({message}) => message), problem: problem?.message};
}

beforeEach(() => {
  fake = fakeDocker(script);
  host = openLocalHost('vm1');
  fake.write('log', [...lines(0, 20), 'damage\n', ...lines(100, 150)].join(''));
  fake.write('started', stamp(99));
});

afterEach(async () => {
  await host.close();
  fake.remove();
});

describe.each(['ends', 'fails', 'skips'])('a log that a power cut has damaged, where Docker %s', way => {
  beforeEach(() => fake.write('way', way));

  test('is read before and behind the damage, which is marked', async () => {
    expect(await read({})).toEqual({
      messages: [...texts(0, 20), damageText, ...texts(100, 150)],
      problem: "some lines before 2026-11-24 10:01:40Z are missing: Docker's log file is damaged",
    });
    expect((await read({tail: 54})).messages).toEqual([...texts(17, 20), damageText, ...texts(100, 150)]);
    expect((await read({since: 15})).messages).toEqual([...texts(15, 20), damageText, ...texts(100, 150)]);
  });

  test('has no mark where only later lines are wanted', async () => {
    expect(await read({since: 140})).toEqual({messages: texts(140, 150), problem: undefined});
    expect(await read({tail: 50})).toEqual({messages: texts(100, 150), problem: undefined});
  });

  test('is followed behind the damage', async () => {
    const messages: string[] = [];
    const nothing = () => undefined;
    const running = input({tail: 1000, follow: true}).start({
      entry: ({message}) => void messages.push(message),
      ...{caughtUp: nothing, problem: nothing, ended: nothing},
    });
    try {
      await vi.waitFor(() => expect(messages).toContain('line 148'), {timeout: 200_000});
      expect(messages).toEqual([...texts(0, 20), damageText, ...texts(100, 149)]);
    } finally {
      running.close();
    }
  });
});

test('a whole log has no mark, also when its container has written nothing since its start', async () => {
  fake.write('way', 'ends');
  fake.write('log', lines(0, 120).join(''));
  expect(await read({})).toEqual({messages: texts(0, 120), problem: undefined});
  fake.write('started', stamp(500));
  expect(await read({tail: 1000})).toEqual({messages: texts(0, 120), problem: undefined});
});
