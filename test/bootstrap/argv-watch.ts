import type {Lab} from '../lab/lab.ts';

/** Collects every command line that appears among the processes of the hosts. */
type ArgvWatch = {seen(): Promise<string>};

/** Samples the command lines of all processes on all hosts several times a second, until `seen` is called. */
export async function watchArgv(lab: Lab): Promise<ArgvWatch> {
  const hosts = lab.hosts().map(host => host.name);
  const loop = 'while :; do cat /proc/[0-9]*/cmdline; echo; sleep 0.3; done 2>/dev/null >> /run/argv';
  const start = `sh -c '${loop}' >/dev/null 2>&1 & echo $! > /run/argv.pid`;
  await Promise.all(hosts.map(host => lab.exec(host, ['sh', '-c', start])));
  return {
    async seen() {
      const stop = 'kill "$(cat /run/argv.pid)"; tr "\\0" " " < /run/argv | sort -u';
      const found = await Promise.all(hosts.map(host => lab.exec(host, ['sh', '-c', stop])));
      return found.map(({stdout}) => stdout).join('\n');
    },
  };
}
