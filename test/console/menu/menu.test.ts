import {setImmediate} from 'node:timers/promises';
import {describe, expect, test} from 'vitest';
import {actionKinds} from '../../../source/actions/registry.ts';
import {summarizeBackups} from '../../../source/cluster/readings/backups/backup-list.ts';
import {commandList, fixedWords} from '../../../source/commands/command-line/command-list.ts';
import {taskSections} from '../../../source/console/menu/tasks.ts';
import {showRunning} from '../../screens/fixtures/show.tsx';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {withCommands} from './with-commands.ts';

describe('the menu', () => {
  test.each([':', '?', 'f1', 'right'])('opens with %s, and begins with the selected node', async key => {
    const {running, press} = withCommands();
    const window = showRunning(running);
    press('j', key);
    await window.shows(/ WITH pg_node2 ON vm2 ─+\n▶ +\S[\s\S]* P +Make it the primary +promote\n/);
  });

  test('shows an entry that cannot run with its reason, after those that can', () => {
    const {press, entries} = withCommands();
    press(':');
    expect(entries().find(({note}) => note === 'promote')).toMatchObject({
      section: 'MORE WITH pg_node1 ON vm1',
      unavailable: 'pg_node1 is already the primary',
    });
  });

  test('has every task of its table', () => {
    const {press, entries} = withCommands();
    press(':');
    const titles = entries().map(({title}) => title);
    expect(taskSections.flatMap(({tasks}) => tasks.filter(({title}) => !titles.includes(title)))).toEqual([]);
  });

  test.each([
    ['reboot', 'patch'],
    ['password', 'change-application-password'],
    ['maintenance off', 'maintenance off'],
    ['set pg_node1 quorum of', 'set quorum'],
    ['out of service', 'maintenance on'],
    ['rolling-restart', 'rolling-restart'],
    ['rolling-restart --r', 'rolling-restart --reboot'],
    ['swtchover', 'switchover'],
  ])('after %j, its first entry is %s', (typed, command) => {
    const {press, type, entries} = withCommands();
    press(':');
    type(typed);
    expect(entries()[0]?.note).toBe(command);
  });

  test('enter starts the entry that has the typed words, but never a guess at a typo', () => {
    const {press, type, state, screen} = withCommands();
    press(':');
    type('swtchover');
    press('enter');
    expect([screen(), state().notice?.text]).toEqual(['cluster', expect.stringContaining('did you mean :switchover')]);
    press(':');
    type('healthy primary');
    press('enter');
    expect(state().action?.action.kind.id).toBe('switchover');
  });

  test('a typed command runs as typed, and up recalls it', async () => {
    const {press, type, started, state} = withCommands();
    press(':');
    type('audit');
    press('enter', ':', 'up');
    await setImmediate();
    expect([started, state().prompt?.typed]).toEqual([['audit'], 'audit']);
  });

  test(':restore without a name lists the backups, and starts with the chosen one', () => {
    const entry = {endedAt: at, position: 1, systemIdentifier: '7', bytes: 4096, isChecked: true, isEmpty: false};
    const list = [1, 2].map(days => ({
      ...entry,
      name: `night-${days}`,
      takenAt: at - days * 86_400_000,
      places: ['vm1'],
    }));
    const {press, type, entries, started} = withCommands({
      snapshot: {...snapshot(), localBackups: summarizeBackups(list)},
    });
    press(':');
    type('restore');
    press('enter');
    expect(entries().map(({title}) => title)).toEqual(['latest', 'night-1', 'night-2']);
    press('down', 'down', 'enter');
    expect(started).toEqual(['restore night-2']);
  });

  test('a typed answer takes the place of the choices, and the options after it stay', async () => {
    const {press, type, started} = withCommands();
    press('c', 'down', 'enter');
    type('rails');
    press('enter');
    await setImmediate();
    expect(started).toEqual(['connect rails --reader']);
  });

  test(':repair with an unknown code says that there is no such finding', () => {
    const {press, type, state} = withCommands();
    press(':');
    type('repair R05');
    press('enter');
    expect(state().notice?.text).toBe('there is no finding R05');
  });
});

describe('every command of the command table', () => {
  /** These are no tasks on a cluster, or need a machine other than the console's. The first screen is `status`. */
  const exempt = [
    '',
    'help',
    'demo',
    'drill',
    'scenarios',
    'completion',
    'config schema',
    'status',
    'config init',
    'install-on',
  ];
  /** These need a session, which is chosen on the screen of the sessions. */
  const ofSessions = new Map([
    ['cancel NODE PID', 'sessions:cancel'],
    ['cancel NODE like PID', 'sessions:cancel'],
    ['terminate NODE PID', 'sessions:terminate'],
    ['terminate NODE like PID', 'sessions:terminate'],
  ]);
  const tasks = commandList.filter(({usage}) => !exempt.includes(fixedWords(usage).join(' ')));

  /** Opens the menu, goes to an entry, and takes the first choice of each question. Returns the line that has run. */
  async function start(cluster: ReturnType<typeof withCommands>, isWanted: (note: string) => boolean) {
    cluster.press('right');
    const index = cluster.entries().findIndex(({note}) => isWanted(note));
    expect(index).toBeGreaterThanOrEqual(0);
    cluster.press(...Array.from({length: index}, () => 'down'));
    let line: string | undefined;
    for (let questions = 0; cluster.state().prompt !== undefined && questions < 3; questions++) {
      line = cluster.chosen()?.words.join(' ');
      cluster.press('enter');
    }
    await setImmediate();
    expect(cluster.state().prompt).toBeUndefined();
    expect(cluster.state().notice?.text ?? '').not.toMatch(/^(usage|there is no (:|action)|type only)/);
    return line;
  }

  test.each(tasks.map(({usage}) => usage))('%s starts with the arrows and enter alone', async usage => {
    const cluster = withCommands();
    const words = usage
      .replaceAll(/\[[^\]]*\]/g, '')
      .split(' ')
      .filter(word => /^[a-z][a-z-]*$/.test(word));
    const key = ofSessions.get(usage);
    if (key !== undefined) await start(cluster, note => note === 'sessions');
    const line = await start(
      cluster,
      note =>
        note === (key ?? words.join(' ')) ||
        (usage.startsWith('serve') && note === 'serve --test') ||
        (usage.startsWith('upgrade') && note === 'upgrade --to'),
    );
    expect(line?.split(' ')).toEqual(expect.arrayContaining(key === undefined ? words : [key]));
    const kind = actionKinds.find(each => each.usage === usage);
    const {action, notice} = cluster.state();
    // An action opens its dialog, or says why it is not possible on a healthy cluster.
    if (kind !== undefined && key === undefined && kind.readsSessions !== true)
      expect(action?.action.kind === kind || / is not possible: /.test(notice?.text ?? '')).toBe(true);
  });
});
