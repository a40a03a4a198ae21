import {good, type Outcome, type Problem} from '../outcome/outcome.ts';
import type {CommandResult} from '../ssh/host-connection.ts';

/** The result of a failed docker (or podman) command, with its host and container. */
type DockerFailure = {
  exitCode: number | null;
  stderr: string;
  host: string;
  docker: readonly string[];
  container?: string;
};

/** Turns a failed docker command into a readable problem: not installed, no permission, daemon down, container missing or stopped. */
export function dockerProblem(failure: DockerFailure): Problem {
  const {exitCode, stderr, host} = failure;
  const name = failure.docker.join(' ');
  const program = failure.docker.at(-1) ?? 'docker';
  const container = failure.container ?? 'the container';
  const problem = (kind: Problem['kind'], message: string, fix: string): Problem => {
    const detail = stderr.trim();
    return {kind, message, remedy: fix, ...(detail === '' ? {} : {detail})};
  };

  if (
    /sudo(-rs)?: .*(password is required|a terminal is required|must have a tty|authentication is required)/i.test(
      stderr,
    )
  ) {
    return problem(
      'docker-permission',
      `sudo on ${host} asks for a password`,
      `allow it without one for docker in sudoers (NOPASSWD), or add the user to the docker group and set docker: [docker]`,
    );
  }
  if (
    /is not in the sudoers file|not allowed to (execute|run)|^sudo(-rs)?: .*I'm afraid I can't do that/im.test(stderr)
  ) {
    return problem(
      'docker-permission',
      `sudo on ${host} does not let this user run ${program}`,
      'add a sudoers rule for it, or add the user to the docker group and set docker: [docker]',
    );
  }
  if (/permission denied/i.test(stderr) && /docker.*socket|\.sock|daemon|docker api|podman/i.test(stderr)) {
    return problem(
      'docker-permission',
      `no permission to use docker on ${host}`,
      `on ${host}: sudo usermod -aG docker USER, then log in again; or set docker: [sudo, -n, docker] for this host`,
    );
  }
  if (
    /cannot connect to the docker daemon|is the docker daemon running|failed to connect to the docker api|cannot connect to podman|unable to connect to podman/i.test(
      stderr,
    )
  ) {
    return problem('docker-down', `docker is not running on ${host}`, `on ${host}: sudo systemctl start docker`);
  }
  if (/no such (container|object)|no container with name or id/i.test(stderr)) {
    return problem(
      'container-missing',
      `there is no container ${container} on ${host}`,
      `compare the configuration with: ${name} ps -a`,
    );
  }
  if (
    /container .* is (not running|restarting|paused|dead)|can only create exec sessions on running containers|container state improper/i.test(
      stderr,
    )
  ) {
    const how = /is (restarting|paused|dead)/i.exec(stderr)?.[1] ?? 'not running';
    return problem(
      'container-not-running',
      `${container} on ${host} is ${how}`,
      how === 'paused' ? `${name} unpause ${container}` : `check its log, then: ${name} start ${container}`,
    );
  }
  // The remote shell's error names the missing command, which is either sudo or docker.
  const missing = /(?:^|[\s:])(\S+): (?:command )?not found/m.exec(stderr)?.[1] ?? program;
  const isMissing = exitCode === 127 || (exitCode === 1 && /^sudo: .*command not found/m.test(stderr));
  if (isMissing && !/oci runtime/i.test(stderr)) {
    return problem(
      'docker-missing',
      `${missing} is not installed on ${host}, or not in the PATH of a non-interactive shell`,
      missing === program
        ? `install it, or give its full path: docker: [/path/to/${program}]`
        : `set docker: [${program}] for this host`,
    );
  }
  const firstLine = stderr.trim().split('\n', 1)[0] ?? '';
  const ending = exitCode === null ? 'was killed' : `failed with exit status ${exitCode}`;
  return problem(
    'command-failed',
    `${name} on ${host} ${ending}${firstLine === '' ? '' : `: ${firstLine}`}`,
    `run it manually on ${host}`,
  );
}

/** The standard output of a docker command that has succeeded, or else its problem. */
export function dockerOutput(
  ran: Outcome<CommandResult>,
  place: Pick<DockerFailure, 'host' | 'docker' | 'container'>,
): Outcome<string> {
  if (!ran.ok) return ran;
  return ran.value.exitCode === 0
    ? good(ran.value.stdout)
    : {ok: false, problem: dockerProblem({...ran.value, ...place})};
}

/** The problem for a Docker daemon that accepted a command and did not answer before the deadline. */
export function dockerSilent(host: string, docker: readonly string[]): Problem {
  return {
    kind: 'docker-down',
    message: `Docker on ${host} does not answer`,
    isUnanswered: true,
    remedy: `on ${host}: systemctl status docker; the daemon may hang (${docker.join(' ')} ps)`,
  };
}

/**
 * Whether Docker or podman has answered that a container, an image or a volume does not exist. Every other failure leaves that open: "no such file"
 * is about the socket of a daemon that is down.
 */
export function isNotFoundError(stderr: string): boolean {
  return /no such (?:container|object|image|volume)|no (?:container|volume) with name|image not known|failed to find image|invalid reference format/i.test(
    stderr,
  );
}
