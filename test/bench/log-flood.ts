import type {HostConfiguration} from '../../source/config/configuration.ts';
import {commandLine, runOverSsh} from '../robot/driver/open-ssh.ts';

/** A process in a container that writes numbered lines into Docker's log, and then exits. */
type LogFlood = {
  /** The lines of this flood have higher numbers than this; those of earlier floods have lower ones. */
  after: number;
  /** Resolves with the totals when the flood ends. Rejects if it could not start. */
  written: Promise<{lines: number; seconds: number}>;
  stop(): Promise<void>;
};

type FloodSize = {
  lines: number;
  perSecond: number;
  /** If Docker accepts the lines too slowly, the flood stops after this time. */
  longestSeconds: number;
};

/** Writes lines of 150 bytes into the log of a container. */
export function startLogFlood(host: HostConfiguration, container: string, size: FloodSize): LogFlood {
  const {lines, perSecond, longestSeconds} = size;
  const after = (Math.floor(Date.now() / 1000) % 9000) * 100_000;
  const writer = `
    use Time::HiRes qw(time sleep);
    my $name = "pgaf-bench-writer";
    open(my $out, ">", "/proc/1/fd/1") or die $!;
    my ($start, $n, $last, $over) = (time, ${after}, ${after + lines}, 0);
    $SIG{TERM} = sub { $over = 1 };
    # No line like the one before it, or a screen that scrolls would hardly change.
    srand(1);
    my $noise = join "", map { ("a".."z", " ", " ")[rand 28] } 1..4096;
    while ($n < $last && !$over && time < $start + ${longestSeconds}) {
      my ($due, $text) = (${after} + int((time - $start) * ${perSecond}), "");
      $due = $n + 1000 if $due > $n + 1000;
      $due = $last if $due > $last;
      while ($n < $due) { $n++; $text .= sprintf("flood line %09d %s\\n", $n, substr($noise, ($n * 37) % 3900, 128)); }
      while (length $text) { my $done = syswrite($out, $text); substr($text, 0, $done // 0) = ""; }
      sleep 0.01 if $n >= ${after} + int((time - $start) * ${perSecond});
    }
    print $n - ${after}, " ", time - $start;`;
  const exec = [...host.docker, 'exec'];
  const command = commandLine([...exec, container, 'perl', '-e', writer]);
  const written = runOverSsh(host.ssh, command, (longestSeconds + 30) * 1000).then(({stdout, stderr}) => {
    const [count = 0, seconds = 0] = stdout.split(' ').map(Number);
    if (!(seconds > 0)) throw new Error(`the log writer does not run in ${container}: ${stderr}`);
    return {lines: count, seconds};
  });
  // The caller that awaits `written` gets the error.
  written.catch(() => undefined);
  return {
    after,
    written,
    async stop() {
      await runOverSsh(host.ssh, commandLine([...exec, container, 'pkill', '-f', '[p]gaf-bench-writer']));
      await written.catch(() => undefined);
    },
  };
}
