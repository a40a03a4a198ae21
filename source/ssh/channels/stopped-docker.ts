/**
 * Keeps a script from starting a Docker that somebody stops. While docker.socket listens, systemd starts docker.service for the next client, also for
 * one that connected during the shutdown. `run` is the directory /run.
 *
 * If the service is stopped, the script ends. If it runs, the script reaches the socket through /proc of the sentinel, a path that disappears when the
 * shutdown begins: `docker exec` connects once more as it ends, to get the exit status. A user with a Docker of their own needs neither.
 */
export function stoppedDockerGuard(run = '/run'): string {
  return [
    `if [ -d ${run}/systemd/system ] && [ -z "$DOCKER_HOST$DOCKER_CONTEXT" ] && [ ! -S "\${XDG_RUNTIME_DIR:-/nonexistent}/docker.sock" ]; then`,
    'case $(timeout 2 systemctl is-active docker.socket docker.service </dev/null 2>/dev/null) in',
    '(active?inactive|active?deactivating|active?failed)',
    'echo "Cannot connect to the Docker daemon: docker.service is stopped" >&2; exit 1;;',
    `(active*) grep -qs currentContext "\${DOCKER_CONFIG:-$HOME/.docker}/config.json" ||`,
    `{ sentinel=$(perl -e '${sentinel}' ${run}/docker.sock </dev/null 2>/dev/null) &&`,
    `export DOCKER_HOST=unix:///proc/$sentinel/root${run}/docker.sock; };; esac; fi\n`,
  ].join(' ');
}

/**
 * Prints the PID of a process that holds an idle connection to Docker. It exits when Docker closes that connection, which is the first step of a
 * shutdown, or when the script's process group is empty. It pings once a minute, because older versions close a connection after five idle minutes.
 * Every Debian and Ubuntu has this much of Perl. Without Perl, or without access to the socket, the script uses the usual path.
 */
const sentinel = [
  'socket(S, 1, 1, 0) and connect(S, pack("S Z108", 1, shift)) or die',
  '$group = getpgrp',
  '$pid = fork // die',
  'if ($pid) { setpgrp($pid, $pid); print $pid; exit }',
  'close STDOUT',
  'vec($socket, fileno(S), 1) = 1',
  'while (kill 0, -$group) { $turn++ % 60 or syswrite(S, "GET /_ping HTTP/1.1\\r\\nHost: docker\\r\\n\\r\\n")',
  'select($ready = $socket, undef, undef, 1) < 1 or sysread(S, $_, 4096) or exit }',
].join('; ');

const readingCommand = /^(exec|ps|inspect|events|logs|stats|top|info|version|image|cp)$/;

/** Whether a command reads from Docker. A script of pgaf gets the Docker command as its last arguments. */
export function readsFromDocker(argv: readonly string[]): boolean {
  return argv.some((word, index) => {
    const next = argv[index + 1];
    return /^(\/\S*\/)?docker$/.test(word) && (next === undefined ? argv[0] === 'sh' : readingCommand.test(next));
  });
}
