import {good, type Outcome} from '../../outcome/outcome.ts';
import {quoteArgv} from '../quote.ts';

/**
 * The input of a remote command: nothing, a given number of bytes, or a stream. In each case the SSH channel's input is also the command's lifeline: it
 * ends when the channel is closed, when pgaf dies, and when the server notices that the network is gone.
 */
export type LifelineInput = {kind: 'nothing'; inBulk?: boolean} | {kind: 'bytes'; count: number} | {kind: 'stream'};

/**
 * Wraps argv so that nothing of it outlives the channel: sshd leaves a process without a terminal running when its channel closes, so a
 * watchdog in the same process group ends the group then (TERM, two seconds later KILL). The exit status is the command's own.
 * Needs nothing but a POSIX sh on the host, which a login shell of any kind can start: the script is one line without backslashes.
 */
export function withLifeline(argv: readonly string[], input: LifelineInput): string[] {
  return ['sh', '-c', input.kind === 'nothing' ? guarded(argv, input.inBulk) : fed(input, argv), 'sh', ...argv];
}

/**
 * Wraps argv for an interactive session or a pipe, so that the command ends when the session is lost. `afterLoss` then runs to clean up what the
 * signals do not reach. On a terminal, the hang-up ends the command. Without a terminal, the end of the input does not count as a loss: the command
 * is ended only when the sshd of its connection is gone.
 */
export function withSession(
  argv: readonly string[],
  terminal: boolean,
  afterLoss: readonly string[],
): Outcome<string[]> {
  const last = quoteArgv(afterLoss);
  if (!last.ok) return last;
  return good(['sh', '-c', terminal ? onTerminal : onPipe(argv), 'sh', last.value, ...argv]);
}

/**
 * The wrapper for a terminal. A hang-up ends the session leader and everything in the foreground, except the shell that waits for the exit status. If
 * no status arrives, or the terminal is gone, the session was lost.
 */
const onTerminal = [
  'last=$1',
  'shift',
  'exec 4>&1',
  '{ "$@" >&4 4>&-; echo $?; } | ' +
    '{ trap "" HUP INT QUIT TERM; exec 4>&-; read -r status && test -t 1 && exit $status; exec </dev/null >/dev/null 2>&1; sh -c "$last"; exit 129; }',
].join('; ');

/** Shell code that finds the nearest sshd among its ancestors. That is the parent, unless another kind of login shell is in between. */
const findSshd =
  'sshd=$PPID; while read -r name </proc/$sshd/comm; do ' +
  'case $name in (sshd*) break;; esac; ' +
  'read -r _ _ _ parent _ </proc/$sshd/stat; test "$parent" -gt 1 || break; sshd=$parent; done';

function onPipe(argv: readonly string[]): string {
  const watchdog = [
    "trap 'kill -KILL $child; exit' TERM",
    "sh -c 'echo $PPID'",
    'cat <&3 & child=$!',
    'wait $child',
    'exec >&- </dev/null 3<&-',
    'while test -d /proc/$sshd; do sleep 1 & child=$!; wait $child; done',
    endGroup(argv, 'sh -c "$last"'),
  ].join('; ');
  return `last=$1; shift; sshd=$(${findSshd}; echo $sshd) 2>/dev/null; exec 3<&0; { ${watchdog}; } 2>/dev/null | { ${pipedCommand}; }`;
}

/**
 * sshd starts every session without a terminal as the leader of its own process group, so group 0 is this session and nothing else.
 * A command that sudo started as root cannot be signalled by its user, but by sudo.
 */
function endGroup(argv: readonly string[], then?: string): string {
  // Look for sudo anywhere in argv, because a script may get it as an argument and start it.
  const sudo = argv.includes('sudo');
  return [
    'trap "" TERM HUP',
    'kill -TERM 0',
    ...(then === undefined ? [] : [then]),
    ...(sudo ? ['read -r _ _ _ _ group _ </proc/self/stat', 'sudo -n kill -TERM -- -$group'] : []),
    'sleep 2',
    ...(sudo ? ['sudo -n kill -KILL -- -$group'] : []),
    'kill -KILL 0',
  ].join('; ');
}

/** Wraps a command that reads no input. A subshell waits for the end of the channel's input, and then ends the command. */
function guarded(argv: readonly string[], inBulk = false): string {
  return [
    'exec 3<&0',
    `(while read -r _; do :; done; ${endGroup(argv)}) <&3 >/dev/null 2>&1 3<&- & watchdog=$!`,
    ...(inBulk ? inLargePieces : ['"$@" </dev/null 3<&-', 'status=$?']),
    'kill -KILL $watchdog 2>/dev/null',
    'exit $status',
  ].join('; ');
}

/**
 * Docker writes a log line by line, and sshd would send one packet for each line, which is most of the work on both sides. So `dd` collects both
 * outputs into larger blocks. The exit status of the command travels on a separate descriptor.
 */
const inLargePieces = [
  'exec 4>&1 5>&2',
  'fill() { dd ibs=32768 obs=65536 2>/dev/null; }',
  'status=$({ { { "$@" </dev/null 2>&7 3<&- 4>&- 5>&- 6>&- 7>&-; echo $? >&6; } | fill >&4; } 7>&1 | fill >&5; } 6>&1)',
];

/**
 * Wraps a command that reads input. `cat` or `head` copies the channel's input to the command, and the shell of that copier is the watchdog. A
 * streamed command gets five seconds to exit after its input ends. A command with a fixed number of bytes runs until the channel closes. Only the
 * copier holds the channel's input, or sshd would wait for the other holder after the command has ended.
 */
function fed(input: {kind: 'bytes'; count: number} | {kind: 'stream'}, argv: readonly string[]): string {
  const pump = input.kind === 'bytes' ? `head -c ${input.count}` : 'cat';
  const then =
    input.kind === 'bytes' ? 'cat <&3 >/dev/null & child=$!; wait $child' : 'sleep 5 & child=$!; wait $child';
  const watchdog = [
    "trap 'kill -KILL $child; exit' TERM",
    "sh -c 'echo $PPID'",
    `${pump} <&3 & child=$!`,
    'wait $child',
    input.kind === 'bytes' ? 'exec >&- </dev/null' : 'exec >&- </dev/null 3<&-',
    then,
    endGroup(argv),
  ].join('; ');
  return `exec 3<&0; { ${watchdog}; } 2>/dev/null | { ${fedCommand}; }`;
}

const fedCommand = fedThen();

/** Runs the cleanup after a lost session too, because SIGPIPE may end the command before the watchdog notices the loss. */
const pipedCommand = fedThen(
  'case $status in (141) lost=1;; esac',
  'test -d /proc/$sshd || lost=1',
  'test -z "$lost" || (sh -c "$last" </dev/null >/dev/null 2>&1 &)',
);

function fedThen(...then: readonly string[]): string {
  return [
    'exec 3<&-',
    'read -r watchdog',
    '"$@"',
    'status=$?',
    'kill -TERM $watchdog 2>/dev/null',
    ...then,
    'exit $status',
  ].join('; ');
}
