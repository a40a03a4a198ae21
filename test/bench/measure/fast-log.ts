import {chmodSync, existsSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {stringify} from 'yaml';
import {waitUntil} from '../../lab/wait.ts';
import {startSshd} from '../../ssh/sshd.ts';
import type {Measure} from '../report.ts';
import {consoleSubject, whileOpen} from '../subject.ts';
import {followFlood} from './flow.ts';

/**
 * Measures the log screen while lines come through a real sshd. Docker handles fewer than 50,000 lines a second on two cores, so a stand-in writes them
 * in the format of `docker logs`.
 */
export async function measureFastLog(lines: number, perSecond: number): Promise<Measure[]> {
  const sshd = await startSshd();
  const [docker, written] = [join(sshd.directory, 'docker'), join(sshd.directory, 'written')];
  try {
    writeFileSync(docker, standIn(written, lines, perSecond));
    chmodSync(docker, 0o755);
    const {address, port, user, identityFiles, knownHostsFiles} = sshd.settings;
    const host = {
      ...{name: 'vm1', address, port, user, identityFile: identityFiles, identitiesOnly: true},
      ...{knownHostsFile: knownHostsFiles, docker: [docker]},
      ...{node: {container: 'pg_node1', port: 5432}, monitor: {container: 'pg_monitor', port: 1}},
    };
    const configuration = join(sshd.directory, 'cluster.yaml');
    writeFileSync(configuration, stringify({clusters: [{name: 'bench', hosts: [host]}]}));
    const program = consoleSubject(configuration);
    try {
      return await whileOpen(program, 200, 35, async robot => {
        await robot.waitFor('pg_node1', 20_000);
        robot.press(...':logs pg_node1', 'enter');
        const flood = {
          after: 0,
          written: waitUntil('all lines are written', 600_000 + (4000 * lines) / perSecond, () =>
            existsSync(written),
          ).then(() => {
            const [count = 0, seconds = 0] = readFileSync(written, 'utf8').split(' ').map(Number);
            return {lines: count, seconds};
          }),
          stop: () => Promise.resolve(),
        };
        return await followFlood({program, robot, flood, lines, perSecond, what: 'fast log'});
      });
    } finally {
      program.close();
    }
  } finally {
    await sshd.stop();
    await sshd.remove();
  }
}

/** A stand-in for Docker that supports only `docker logs --follow`. Like Docker, it runs until the console disconnects. */
function standIn(written: string, lines: number, perSecond: number): string {
  return `#!/usr/bin/perl
use Time::HiRes qw(time sleep);
use POSIX qw(strftime);
exit 1 unless grep { $_ eq "logs" } @ARGV;
$SIG{PIPE} = "DEFAULT";
srand(1);
my $noise = join "", map { ("a".."z", " ", " ")[rand 28] } 1..4096;
my ($start, $n) = (time, 0);
while ($n < ${lines}) {
  my ($now, $text) = (time, "");
  my $due = int(($now - $start) * ${perSecond});
  $due = $n + 2000 if $due > $n + 2000;
  $due = ${lines} if $due > ${lines};
  my $stamp = strftime("%Y-%m-%dT%H:%M:%S", gmtime($now)) . sprintf(".%09dZ", ($now - int($now)) * 1e9);
  # Docker gives each line a time of its own.
  while ($n < $due) { $n++; $text .= sprintf("%s%06dZ flood line %09d %s\\n", substr($stamp, 0, 23), $n % 1000000, $n, substr($noise, ($n * 37) % 3900, 97)); }
  while (length $text) { my $done = syswrite(STDOUT, $text); exit unless defined $done; substr($text, 0, $done) = ""; }
  sleep 0.005 if $n >= int((time - $start) * ${perSecond});
}
my $seconds = time - $start;
open(my $file, ">", "${written}.new"); print $file "$n $seconds"; close $file;
rename "${written}.new", "${written}";
sleep 3600;
`;
}
