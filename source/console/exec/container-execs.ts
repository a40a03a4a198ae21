import {closestWord} from '../../config/parsing/closest-word.ts';
import {containerRuns} from '../../docker/docker.ts';
import {commandWords} from '../../exec/command-words.ts';
import type {ExecContainer, ExecProgram} from '../../exec/container-exec.ts';
import type {ExecEnd} from '../../exec/exec-end.ts';
import {noticingProblems} from '../../exec/exec-record.ts';
import {containerNames, findContainer} from '../../exec/find-container.ts';
import {allowedReadOnly} from '../../exec/reads-only.ts';
import {execOnTerminal} from '../../exec/terminal-exec.ts';
import {bad, good, type Outcome, problemLine} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {LentTerminal} from '../../terminal/lent-terminal.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {PromptCommand} from '../prompt/prompt.ts';
import type {ConsoleState, ConsoleStore} from '../store.ts';
import type {TerminalHandover} from './terminal-handover.ts';

/** Opens programs in containers from the console. A program has the terminal until it ends; a notice then reports its end and any cluster change. */
export type ContainerExecs = {
  /** Opens a program in the container of the selected node. */
  open(program: ExecProgram): void;
  /** Opens a program in a container that is not part of the cluster. */
  openIn(place: ExecContainer, program: ExecProgram): void;
  commands: readonly PromptCommand[];
};

export function containerExecs(context: ConsoleContext): ContainerExecs {
  const {cluster, store, notify, selectedServer, host, now} = context;
  const {handover, recordExec} = context.environment;
  const history: string[] = [];
  let inLine = false;
  const nodes = () => store.getState().assessment.nodes;

  function find(name: string | undefined): Outcome<ExecContainer> {
    const word = name ?? selectedServer();
    if (word === undefined) return bad('configuration', 'no node is selected');
    const found = findContainer(word, cluster.hosts, nodes());
    if (found.ok || name !== undefined) return found;
    return bad('configuration', `no container of ${word} is in the configuration`, {
      remedy: ':config lists the containers',
    });
  }

  function start(program: ExecProgram, name: string | undefined): Outcome<Record<string, never>> {
    const {readOnly} = store.getState().snapshot.cluster;
    const allowed = readOnly ? allowedReadOnly(program) : good(program);
    if (!allowed.ok) return allowed;
    const problem = handover?.refusalOf?.(program);
    if (problem !== undefined) return {ok: false, problem};
    const place = find(name);
    if (!place.ok) return place;
    const connection = host(place.value.host);
    if (connection === undefined || handover === undefined)
      return bad('internal', 'there is no terminal to open it on');
    void run(handover, connection, place.value, program);
    return good({});
  }

  async function run(
    {lend, type, newMark}: TerminalHandover,
    connection: HostConnection,
    place: ExecContainer,
    program: ExecProgram,
  ): Promise<void> {
    const verdict = watchVerdict(store);
    const {readOnly} = store.getState().snapshot.cluster;
    const {record, problem} = noticingProblems(recordExec);
    const end = await lend(async lent => {
      const watched = watchTyping(lent);
      const ended = await execOnTerminal(watched.terminal, {
        connection,
        place,
        program,
        type,
        newMark,
        history,
        inLine,
        record,
        now,
        cluster: {...cluster, readOnly},
        state: stateOf(place),
        nodes: nodes().map(node => node.name),
      });
      void context.environment.share?.(context.collector.host);
      // After a command that took no input, wait for a key. Otherwise the console would cover the output at once.
      if (program.kind !== 'exec' || ended.kind !== 'exited' || watched.isTyped()) return ended;
      await waitForKey(lent, ended.inLine);
      return {...ended, inLine: false};
    });
    const endedAt = now();
    inLine = end.inLine;
    const unwritten = problem();
    const words = [
      endText(program, place, end),
      ...(unwritten === undefined ? [] : [`the audit log could not be written: ${unwritten.message}`]),
    ];
    let isRoutine = unwritten === undefined && end.kind !== 'lost';
    const reportEnd = () => {
      const happened = verdict.change();
      const text = [...words, ...(happened === undefined ? [] : [happened])].join('; ');
      notify(text, isRoutine && happened === undefined ? 'info' : 'warning');
    };
    reportEnd();
    if (end.kind === 'exited' && end.status >= 126) {
      const runs = await containerRuns(connection, place.docker, place.container);
      if (runs.ok && !runs.value) {
        words.push(`${place.container} does not run any more`);
        isRoutine = false;
        reportEnd();
      }
    }
    // The program may have changed the cluster in its last moments. Only the next reading shows that.
    if (verdict.change() === undefined && (await isReadAgain(store, endedAt)) && verdict.change() !== undefined)
      reportEnd();
    verdict.unwatch();
  }

  function stateOf(place: ExecContainer): string | undefined {
    if (place.role === 'monitor') return 'monitor';
    return (
      nodes().find(node => node.host === place.host && node.container === place.container)?.reportedState ?? undefined
    );
  }

  /** Whether a word is a container name, or close to one. For a near miss, the error message then lists the valid names. */
  const isName = (word: string) => {
    const isConfigured = cluster.hosts.some(({name, node, monitor}) =>
      [name, node?.container, monitor?.container].includes(word),
    );
    return (
      isConfigured ||
      findContainer(word, cluster.hosts, nodes()).ok ||
      closestWord(word, containerNames(cluster.hosts, nodes())) !== undefined
    );
  };
  const complete = (before: readonly string[]) => (before.length === 0 ? containerNames(cluster.hosts, nodes()) : []);
  return {
    open(program) {
      const started = start(program, undefined);
      if (started.ok) return;
      notify(problemLine(started.problem), 'warning');
    },
    openIn(place, program) {
      const connection = host(place.host);
      if (connection !== undefined && handover !== undefined) void run(handover, connection, place, program);
    },
    commands: [
      {
        name: 'shell',
        parameters: '[NODE]',
        help: 'open a shell in a container: of the selected node, or of any node, container or host',
        complete,
        run: ([name]) => start({kind: 'shell'}, name),
      },
      {
        name: 'psql',
        parameters: '[NODE] [--write]',
        help: 'open psql in a container, read-only unless --write',
        complete: before => ['--write', ...complete(before)].filter(word => !before.includes(word)),
        run(words) {
          const write = words.includes('--write');
          return start(
            {kind: 'psql', write, words: []},
            words.find(word => word !== '--write'),
          );
        },
      },
      {
        name: 'autoctl',
        parameters: '[NODE]',
        help: 'open a prompt for pg_autoctl in a container; tab completes its commands',
        complete,
        run: ([name]) => start({kind: 'autoctl', words: []}, name),
      },
      {
        name: 'exec',
        parameters: 'ARGV...',
        usages: [
          {usage: 'exec NAME -- ARGV...', help: 'run a program in a container'},
          {usage: 'exec ARGV...', help: "run a program in the selected node's container"},
        ],
        help: 'run a program in a container; without NAME -- in that of the selected node',
        complete,
        run(_words, text) {
          const argv = commandWords(text);
          if (!argv.ok) return argv;
          const [name = '', dashes, ...words] = argv.value;
          // `--` is a separator only after a container's name, because a program may have `--` as its first argument.
          if (dashes !== '--' || !isName(name)) return start({kind: 'exec', words: argv.value}, undefined);
          if (words.length === 0) return bad('configuration', `no program to run in ${name}`);
          return start({kind: 'exec', words}, name);
        },
      },
    ],
  };
}

function watchTyping(lent: LentTerminal): {terminal: LentTerminal; isTyped(): boolean} {
  let isTyped = false;
  const listen: LentTerminal['listen'] = listener =>
    lent.listen(bytes => {
      isTyped = true;
      listener(bytes);
    });
  return {terminal: {...lent, listen}, isTyped: () => isTyped};
}

async function waitForKey(lent: LentTerminal, inLine: boolean): Promise<void> {
  await lent.write(`${inLine ? '\r\n' : ''}Press any key to go back to pgaf`);
  await new Promise<void>(resolve => {
    const unlisten = lent.listen(() => {
      unlisten();
      resolve();
    });
  });
  await lent.write('\r\n');
}

function endText(program: ExecProgram, {container}: ExecContainer, end: ExecEnd): string {
  const what = {
    shell: 'the shell',
    psql: 'psql',
    autoctl: 'pg_autoctl',
    exec: program.kind === 'exec' ? program.words[0] : '',
  };
  const name = `${what[program.kind]} in ${container}`;
  switch (end.kind) {
    case 'exited':
      return end.status === 0 ? `${name} has ended` : `${name} ended with exit status ${end.status}`;
    case 'left':
      return `you left ${name}; the program got SIGHUP`;
    case 'lost':
      return `${name} is lost: ${end.problem.message}`;
  }
}

/** Tracks the verdict. `change` describes how it has changed since the start; undefined when it has not changed. */
function watchVerdict(store: ConsoleStore): {change(): string | undefined; unwatch(): void} {
  const levels: string[] = [store.getState().assessment.verdict.level];
  const unwatch = store.subscribe(({assessment}) => {
    const {level} = assessment.verdict;
    if (level !== levels.at(-1)) levels.push(level);
  });
  return {
    change() {
      const {level, summary} = store.getState().assessment.verdict;
      return levels.length < 2 ? undefined : `since then ${levels.slice(-4).join(' > ')}, now ${level}: ${summary}`;
    },
    unwatch,
  };
}

/** Resolves with true when the monitor has been read after the given time, or with false if the current notice disappears first. */
function isReadAgain(store: ConsoleStore, after: number): Promise<boolean> {
  const {notice} = store.getState();
  return new Promise(resolve => {
    const check = (state: ConsoleState) => {
      const isRead = (state.snapshot.monitor?.at ?? 0) > after;
      if (!isRead && state.notice === notice) return;
      unsubscribe();
      resolve(isRead && state.notice === notice);
    };
    const unsubscribe = store.subscribe(check);
    check(store.getState());
  });
}
