import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterEach, beforeEach, describe, expect, onTestFinished, test, vi} from 'vitest';
import {actionKinds} from '../../../source/actions/registry.ts';
import {requestOf} from '../../../source/commands/act/action-command.ts';
import {flagsOf, unknownCommand} from '../../../source/commands/command-line/arguments.ts';
import {commandList, commandsCalled, fixedWords} from '../../../source/commands/command-line/command-list.ts';
import {commandHelp, commandsMeant} from '../../../source/commands/help/command-help.ts';
import {helpText} from '../../../source/commands/help/help.ts';
import {manPage} from '../../../source/commands/help/man-page.ts';
import {commandGroups, shortHelp} from '../../../source/commands/help/short-help.ts';
import {similarCommands} from '../../../source/commands/help/similar-commands.ts';
import {runCommand} from '../../../source/commands/main.ts';
import {commandLineOf} from '../command-line/command-line-of.ts';

const helpOf = (words: string) => commandHelp(commandsMeant(words.split(' ')));

describe.each(commandList.map(entry => [`pgaf ${entry.usage}`.trimEnd(), entry] as const))(
  '`pgaf help %s`',
  (usage, entry) => {
    test('has a help text with its usage, in lines of at most 80 columns', () => {
      const text = commandHelp([entry]);
      const [first] = text.split(/\n {4}(?=\S)/);
      expect(first?.replaceAll(/\s+/g, ' ')).toBe(`Usage ${usage}`);
      expect(text.split('\n').filter(line => line.length > 80)).toEqual([]);
    });

    test('has one to three examples, which pgaf accepts', () => {
      expect([1, 2, 3]).toContain(entry.examples.length);
      for (const [line] of entry.examples) {
        const typed = /\bpgaf ?([^|>)]*)/.exec(line)?.[1]?.trim() ?? 'nothing';
        const read = commandLineOf(typed);
        if (entry.action !== undefined)
          expect(requestOf(read, actionKinds)).toMatchObject({ok: true, value: {kind: entry.action}});
        const called = entry.action === undefined ? commandsCalled(read.words)[0] : entry;
        expect(called && flagsOf(read, called)).toMatchObject({ok: true});
      }
    });
  },
);

test('help explains every option', () => {
  const unexplained = commandList.filter(({options}) => Object.values(options).some(({help}) => help === ''));
  expect(unexplained.map(({usage}) => usage)).toEqual([]);
});

test('the manual page has every example', () => {
  const plain = manPage('1').replaceAll('\\-', '-');
  const lines = commandList.flatMap(({examples}) => examples.map(([line]) => line));
  expect(lines.filter(line => !plain.includes(`\n.B ${line}\n`))).toEqual([]);
});

test('the manual page has the usual sections in their order', () => {
  const sections = [...manPage('1').matchAll(/^\.SH (.*)$/gm)].map(([, title]) => title);
  expect(sections.slice(0, 5)).toEqual(['NAME', 'SYNOPSIS', 'DESCRIPTION', 'COMMANDS', 'OPTIONS']);
  expect(sections.slice(-3)).toEqual(['EXIT STATUS', 'EXAMPLES', 'FILES']);
});

describe('the help text', () => {
  test('of a command', () => {
    expect(helpOf('status')).toBe(`Usage
  pgaf status [--json] [--watch] [--changes] [--all] [--timeout SECONDS]
    Show whether the application can write, and what is wrong.

Options
  --json             print JSON to standard output
  --watch, -w        print the status every second
  --changes          print the status now, and again whenever it changes
  --all              print one line for each cluster of the configuration, the
                     worst first
  --timeout SECONDS  how long to wait for hosts that are slow to answer;
                     default: 15
  Every command takes --config, --cluster, --formation, --read-only, --no-color,
  --log-file, --help, --version: see pgaf help all.

Examples
  pgaf status --json | jq .verdict  for a script
  pgaf status --all                 every cluster of the configuration
  pgaf status --changes             a line whenever something changes

Exit status
  0   healthy
  1   degraded or changing
  2   blocked or down
  3   unknown
  64  wrong usage
  69  no host can be reached
  78  the configuration is missing or has a mistake`);
  });

  test('of an action', () => {
    expect(helpOf('switchover')).toBe(`Usage
  pgaf switchover [--to NODE] [--group N] [--anyway]
    Make the best standby the primary.
  Every action shows its checks and its commands, and asks before it runs them.

Options
  --to NODE  the standby to promote, instead of the best one
  --group N  the group of a formation that has several, as of Citus
  --anyway   continue although a transaction keeps a pool from pausing
  --dry-run  show the checks and the plan, and change nothing; also --plan
  --details  show every check, file and command of the plan
  --yes, -y  do not ask for confirmation
  --force    run even though checks failed, where that is allowed; recorded in
             the audit log
  --json     print JSON to standard output
  Every command takes --config, --cluster, --formation, --read-only, --no-color,
  --log-file, --help, --version: see pgaf help all.

Examples
  pgaf switchover --dry-run      see whether it is possible, and change nothing
  pgaf switchover --to pg_node2  choose the next primary

Which command?
  pgaf switchover  the primary is healthy, and should move
  pgaf failover    the primary is unhealthy, and was not replaced

Exit status
  0   done and verified on the monitor
  1   failed
  3   unknown: it may still be running
  4   refused or not confirmed: nothing was changed
  64  wrong usage, or no terminal to confirm on and no --yes
  69  no host can be reached
  78  the configuration is missing or has a mistake`);
  });

  test('of all commands that begin with a word', () => {
    expect(helpOf('config')).toBe(`Usage
  pgaf config init
    Ask about your VMs, and write the configuration.
  pgaf config check
    Validate the configuration and try every connection.
  pgaf config schema
    Print the JSON Schema of the configuration.

Options
  Every command takes --config, --cluster, --formation, --read-only, --no-color,
  --log-file, --help, --version: see pgaf help all.

Examples
  pgaf config init
  pgaf config check
  pgaf config check --cluster orders  only this cluster
  pgaf config schema >schema.json

Exit status of pgaf config init
  0    written, and no connection failed
  1    the file cannot be written, or a connection or container fails
  64   wrong usage, or there is no terminal
  69   no host can be reached
  130  interrupted by Ctrl-C

Exit status of pgaf config check
  0   every connection works
  1   a connection, container or receiver fails
  64  wrong usage
  69  no host can be reached
  78  the configuration is missing or has a mistake

Exit status of pgaf config schema
  0   printed
  64  wrong usage`);
  });
});

test.each([
  ['maintenance', ['maintenance on', 'maintenance off']],
  ['maintenance on', ['maintenance on']],
  ['maintenance on pg_node1', ['maintenance on']],
  ['set sync-standbys', ['set sync-standbys']],
  ['backup', ['backup']],
  ['backup list', ['backup list']],
  ['backup /mnt/backups', ['backup']],
  ['status now', ['status']],
  ['help', ['help']],
  ['config nothing', []],
  ['nothing', []],
])('help for "%s" is about %j', (words, commands) => {
  expect(commandsMeant(words.split(' ')).map(({usage}) => fixedWords(usage).join(' '))).toEqual(commands);
});

describe('pgaf', () => {
  let written = {stdout: '', stderr: ''};
  beforeEach(() => {
    written = {stdout: '', stderr: ''};
    vi.stubGlobal('PGAF_VERSION', '0');
    for (const stream of ['stdout', 'stderr'] as const)
      vi.spyOn(process[stream], 'write').mockImplementation(text => {
        written[stream] += String(text);
        return true;
      });
  });
  afterEach(() => {
    vi.restoreAllMocks();
    vi.unstubAllGlobals();
  });
  const run = (line: string) => runCommand(commandLineOf(line));

  test.each([
    ['help', shortHelp()],
    ['--help', shortHelp()],
    ['help all', helpText()],
    ['help maintenance on', helpOf('maintenance on')],
    ['maintenance on --help', helpOf('maintenance on')],
    ['help status --help', helpOf('status')],
    ['help --help', helpOf('help')],
  ])('%s prints help on standard output and ends with 0', async (line, text) => {
    expect(await run(line)).toBe(0);
    expect(written).toEqual({stdout: `${text}\n`, stderr: ''});
  });

  const configured = () => {
    const folder = mkdtempSync(join(tmpdir(), 'pgaf-help-'));
    onTestFinished(() => rmSync(folder, {recursive: true, force: true}));
    const file = join(folder, 'pgaf.yaml');
    const action = (name: string) => `{name: ${name}, help: "refresh \\e[31mstatistics", argv: ['true']}`;
    const hosts = '[{name: vm1, address: 127.0.0.1, node: {container: pg_node1}}]';
    writeFileSync(
      file,
      `clusters: [{name: orders, hosts: ${hosts}, actions: [${action('analyze')}, ${action('backup')}]}]`,
    );
    return file;
  };

  test.each(['analyze', 'backup'])('help %s shows the action of that name in the configuration', async name => {
    expect(await run(`help ${name} --config ${configured()}`)).toBe(0);
    expect(written.stdout).toMatch(`Usage\n  pgaf ${name} NAME\n    Refresh statistics.\n`);
  });

  test('an action that has the name of a younger command takes the options of actions', async () => {
    expect(await run(`backup --yes --config ${configured()}`)).toBe(64);
    expect(written.stderr).toContain('usage: pgaf backup NAME');
  });

  test.each(['help analyse', 'analyse --help', 'analyse --group 1'])(
    '%s is refused as an unknown command',
    async line => {
      expect(await run(`${line} --config ${configured()}`)).toBe(64);
      expect(written).toMatchObject({stdout: '', stderr: expect.stringContaining('there is no command "analyse"')});
    },
  );
});

test('pgaf --help leaves a row of 80x24 for the prompt, and names only commands that have a help', () => {
  const lines = shortHelp().split('\n');
  expect([lines.length < 24, lines.filter(line => line.length > 80)]).toEqual([true, []]);
  const named = commandGroups.flatMap(([, commands]) => commands);
  expect(named.filter(words => commandsMeant(words.split(' ')).length === 0)).toEqual([]);
});

test.each(similarCommands.map(group => [Object.keys(group)]))('the help of each of %j names the others', names => {
  for (const name of names) for (const other of names) expect(helpOf(name)).toContain(`\n  pgaf ${other}  `);
});

test.each([
  ['reinit pg_node2', 'pgaf reclone'],
  ['remove-node pg_node2', 'pgaf drop'],
  ['delete-node', 'pgaf drop'],
  ['pitr', 'pgaf restore or pgaf undo'],
  ['rollback', 'pgaf undo, pgaf upgrade --back, or pgaf restore'],
  ['reboot', 'pgaf rolling-restart --reboot or pgaf outage begin'],
])('pgaf %s suggests %s', (typed, meant) => {
  expect(unknownCommand(typed.split(' ')).remedy).toBe(`did you mean ${meant}?`);
});

test('help all gives each meaning of an option, with its commands', () => {
  expect(
    helpText()
      .match(/^ {2}--at TIME +\w+: \w+/gm)
      ?.map(row => row.replace(/ +--at TIME +/, '')),
  ).toEqual(['report: report', 'undo: take', 'restore: point']);
});
