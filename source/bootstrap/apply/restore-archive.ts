import type {StepTools} from '../../actions/action.ts';
import {fixToResume} from '../../actions/run/early-end.ts';
import {exactRecovery} from '../../backup/archive/last-commit.ts';
import {progressReader, targetLines} from '../../backup/archive/recovery.ts';
import {backrestLines, type RecoveryWindow, readStanzas, readWindow} from '../../backup/archive/stanza.ts';
import {dockerRun} from '../../docker/container-command.ts';
import {runProgram} from '../../exec/program.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {type ArchiveScriptRunner, mostArchiveBytes} from '../../postgres/archived-wal.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {isStanzaOf} from '../files/archive-files.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {type ChosenRecoveryTarget, chooseMoment, type RecoveryTarget} from '../plan/archive-restore.ts';
import {restoringContainer} from '../plan/restore.ts';
import type {RestoreStep} from '../plan/step.ts';
import {readSettingsLines, seeingArchive, settingsInput} from '../plan/steps/archive-steps.ts';
import {passwordStatements, unansweredProblem} from './restore-backup.ts';

const deadlineMs = 180_000;

type HostWithDocker = {host: HostConnection; docker: readonly string[]};

/** Asks the archive in temporary containers. The host needs only the image. */
function askOn(cluster: DesiredCluster, {host, docker}: HostWithDocker): ArchiveScriptRunner {
  const {archive, image} = cluster;
  return async (script, ...words) => {
    if (archive === undefined) return bad('configuration', 'the configuration has no `backup.archive`');
    if (!archive.keys.ok) return archive.keys;
    const whole = [readSettingsLines, backrestLines, script].join('\n');
    const argv = dockerRun(docker, image, ['sh', '-c', whole, 'archive', '--io-timeout=15'], seeingArchive(cluster));
    const ran = await host.run([...argv, ...words], {
      deadlineMs,
      maxBytes: mostArchiveBytes,
      stdin: settingsInput(archive),
    });
    if (!ran.ok) return ran;
    const {exitCode, stdout, stderr} = ran.value;
    const reason = stderr.trim().split('\n')[0];
    return exitCode === 0 ? good(stdout) : bad('command-failed', `the archive cannot be read: ${reason}`);
  };
}

/** Reads the stanzas of a cluster, or the one that is named. */
export async function readWindows(
  cluster: DesiredCluster,
  on: HostWithDocker,
  named?: string,
): Promise<Outcome<readonly RecoveryWindow[]>> {
  const ask = askOn(cluster, on);
  const stanzas = await readStanzas(ask);
  if (!stanzas.ok) return stanzas;
  const windows: RecoveryWindow[] = [];
  for (const stanza of stanzas.value) {
    if (named === undefined ? !isStanzaOf(cluster.name, stanza.name) : stanza.name !== named) continue;
    const window = await readWindow(ask, stanza);
    if (!window.ok) return window;
    windows.push(window.value);
  }
  return good(windows);
}

/** Finds the stanza, the backup and the last WAL record of a moment. */
export async function findMoment(
  cluster: DesiredCluster,
  on: HostWithDocker,
  moment: RecoveryTarget,
): Promise<Outcome<ChosenRecoveryTarget>> {
  const windows = await readWindows(cluster, on, moment.stanza);
  const chosen = windows.ok ? chooseMoment(windows.value, moment) : windows;
  if (!chosen.ok) return chosen;
  const {window} = chosen.value;
  const recovery = await exactRecovery(askOn(cluster, on), window, chosen.value.recovery);
  return recovery.ok ? good({window, recovery: recovery.value}) : recovery;
}

/** Creates PGDATA from the archive. It reads the archive first, because the host may have had no image when the plan was checked. */
export async function restoreFromArchive(
  step: RestoreStep & {backup: RecoveryTarget},
  cluster: DesiredCluster,
  {host, random}: {host: HostConnection; random(bytes: number): Buffer},
  tools: StepTools,
): Promise<Outcome<undefined>> {
  const {backup: moment, docker, argv} = step;
  const chosen = await findMoment(cluster, {host, docker}, moment);
  if (!chosen.ok) return chosen;
  const {window, recovery} = chosen.value;
  const container = restoringContainer(step.container);
  const afterLoss = [...docker, 'rm', '--force', container];
  // The container of an interrupted restore may still exist.
  await host.run(afterLoss, {deadlineMs});
  const input = passwordStatements(step, random);
  const words = [
    `${window.major}`,
    `${Buffer.byteLength(input)}`,
    window.name,
    recovery.backup.label,
    targetLines(recovery),
  ];
  const start = {container, argv: [...argv, ...words], afterLoss, input};
  const ended = await runProgram(host, start, tools.signal, progressReader(recovery.backup, tools));
  if (ended.ok) return good(undefined);
  await host.run(afterLoss, {deadlineMs});
  const {problem} = ended;
  const reached = /last completed transaction was at log time (.*)/.exec(problem.detail ?? '')?.[1];
  const fix =
    reached === undefined ? fixToResume : `the WAL of the archive breaks off after ${reached}: give an earlier time`;
  return unansweredProblem(problem.detail ?? '') ?? {ok: false, problem: {...problem, remedy: fix}};
}
