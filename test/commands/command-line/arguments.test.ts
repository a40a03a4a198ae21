import {describe, expect, test} from 'vitest';
import {actionKinds} from '../../../source/actions/registry.ts';
import {readUsage} from '../../../source/actions/usage.ts';
import {requestOf} from '../../../source/commands/act/action-command.ts';
import {flagsOf, readCommandLine} from '../../../source/commands/command-line/arguments.ts';
import {commandList, commandsCalled, fixedWords} from '../../../source/commands/command-line/command-list.ts';
import {commands} from '../../../source/commands/command-line/command-table.ts';
import {
  commonOptions,
  type OptionValues,
  simulatedNodes,
  typedAs,
} from '../../../source/commands/command-line/options.ts';
import {helpText} from '../../../source/commands/help/help.ts';
import {commandLineOf} from './command-line-of.ts';

/** The flags of the command that a line names, or what is wrong with the line. */
function parsed(typed: string) {
  const line = readCommandLine(typed.split(' '));
  if (!line.ok) return line;
  const [entry] = commandsCalled(line.value.words);
  if (entry === undefined) throw new Error(`no command in ${typed}`);
  return flagsOf(line.value, entry);
}

const allOptions = [commonOptions, ...commandList.map(({options}) => options)].flatMap((options: OptionValues) =>
  Object.entries(options),
);

/** Turns a usage line into a command line, with a value for every placeholder and with all options. */
function filledIn(usage: string): string {
  return usage
    .replaceAll(/\[(--.*?)\]/g, '$1')
    .replaceAll('TIME', '1h')
    .split(' ')
    .map(word => (/^[A-Z]+$/.test(word) ? '1' : word.includes('|') ? (word.split('|')[0] ?? '') : word))
    .join(' ');
}

test('a lone dash is an operand, and not the value of an option', () => {
  expect(parsed('report --output -')).toMatchObject({problem: {message: '--output needs a value'}});
  expect(readCommandLine(['logs', '--json', '-'])).toMatchObject({value: {words: ['logs', '-']}});
});

describe('the registry of actions reaches the command line', () => {
  test.each(actionKinds.map(kind => [kind.usage, kind] as const))(
    '%s is parsed as it is written, with its options',
    (usage, kind) => {
      const asked = requestOf(commandLineOf(filledIn(usage)), actionKinds);
      expect(asked).toMatchObject({ok: true, value: {kind: {id: kind.id}}});
      const flags = readUsage(usage).options.filter(option => option.takes === undefined);
      expect(asked.ok && asked.value.request.options).toEqual(
        flags.length === 0 ? undefined : flags.map(({name}) => name),
      );
    },
  );

  test('options of one name are read alike, because they may stand before their command', () => {
    const forms = new Set(allOptions.map(([key, each]) => [key, each.type, each.shortFlag, each.default].join()));
    expect(forms.size).toBe(new Map(allOptions).size);
  });

  test('--help names every option, of actions and of pgaf', () => {
    const text = helpText();
    expect(allOptions.map(typedAs).filter(name => !text.includes(`\n  ${name}`))).toEqual([]);
  });
});

test.each([
  ['events -n 5 -f', {count: 5, follow: true, json: false, timeout: 15}],
  ['-n 5 --json --cluster=orders events', {count: 5, json: true, cluster: 'orders'}],
  ['--no-color report --no-redact --at 3h', {color: false, redact: false, at: '3h'}],
  ['exec pg_node1 -t -- ls --json', {tty: true}],
  ['audit --timeout 15 --no-watch', {count: 10}],
])('%s has its flags', (line, value) => {
  expect(parsed(line)).toMatchObject({ok: true, value});
});

test.each(commandList.filter(({options}) => 'dryRun' in options))(
  'pgaf $usage takes --dry-run and --plan alike',
  entry => {
    for (const flags of ['--dry-run', '--plan', '--plan --dry-run']) {
      const line = readCommandLine([...fixedWords(entry.usage), ...flags.split(' ')]);
      expect('value' in line ? flagsOf(line.value, entry) : line).toMatchObject({value: {dryRun: true}});
    }
  },
);

test('--plan is the option of the bootstrap and of the upgrade, and is refused by its own name elsewhere', () => {
  expect(['bootstrap --dry-run', 'upgrade --plan'].map(parsed)).toMatchObject([
    {value: {dryRun: true}},
    {value: {dryRun: true}},
  ]);
  expect(parsed('status --plan')).toMatchObject({problem: {message: 'pgaf status takes no --plan'}});
});

test('a command has no flags of another one', () => {
  expect(parsed('audit')).not.toHaveProperty('value.watch');
});

describe('invalid arguments are refused with the cause', () => {
  test.each([
    ['status now', 'unexpected "now"'],
    ['status --speed 3', 'pgaf status takes no --speed'],
    ['--watch', 'pgaf takes no --watch'],
    ['switchover --watch', 'pgaf switchover takes no --watch'],
    ['status --allow-failover', 'pgaf status takes no --allow-failover'],
    ['status --dry-rum', 'unknown option --dry-rum'],
    ['status -z', 'unknown option -z'],
    ['status --zip', 'unknown option --zip'],
    ['switchover --to', '--to needs a value'],
    ['switchover --to a --to b', 'can only be set once'],
    ['events -n x', '-n must be a whole number'],
    ['demo --speed 0', '--speed must be a number above 0'],
    ['status --timeout 4000', '--timeout must be a number of seconds above 0 and at most 3600'],
  ])('%s', (line, message) => {
    expect(parsed(line)).toMatchObject({
      ok: false,
      problem: {message: expect.stringContaining(message)},
    });
  });

  test.each([
    ['maintenance on', 'usage: pgaf maintenance on NODE [--allow-failover] [--anyway] or pgaf maintenance off NODE'],
    ['maintenance off pg_node2 --allow-failover', 'maintenance off NODE takes no --allow-failover'],
    ['switchover pg_node2', 'usage: pgaf switchover [--to NODE] [--group N] [--anyway]'],
  ])('%s', (line, message) => {
    const asked = requestOf(commandLineOf(line), actionKinds);
    expect(asked).toMatchObject({ok: false, problem: {message}});
  });
});
describe('the number of nodes of a demo', () => {
  const flags = (...argv: string[]) => {
    const given = flagsOf(commandLineOf(`demo ${argv.join(' ')}`), commands.demo);
    if (!given.ok) return given.problem.message;
    const nodes = simulatedNodes(given.value);
    return nodes.ok ? [nodes.value, given.value.groups] : nodes.problem.message;
  };

  test('is three for each group by default', () => {
    expect(flags()).toEqual([3, 1]);
    expect(flags('--groups', '100')).toEqual([300, 100]);
    expect(flags('--nodes', '5')).toEqual([5, 1]);
    expect(flags('--nodes', '300', '--groups', '100')).toEqual([300, 100]);
  });

  test('is never another number than what was asked for', () => {
    expect(flags('--nodes', '4', '--groups', '3')).toBe(
      '--nodes 4 cannot be divided evenly among 3 groups: 3 or 6 can',
    );
    expect(flags('--nodes', '299', '--groups', '100')).toBe(
      '--nodes 299 cannot be divided evenly among 100 groups: 200 or 300 can',
    );
    expect(flags('--nodes', '2', '--groups', '3')).toMatch(/^--nodes must be/);
    expect(flags('--nodes', '3.5')).toMatch(/^--nodes must be/);
    expect(flags('--groups', '0')).toMatch(/^--groups must be/);
  });
});
