import type {ClusterConfiguration} from '../../config/configuration.ts';
import {stateFolder} from '../../config/state-files.ts';
import type {Problem} from '../../outcome/outcome.ts';
import {recordedSince, recordingFolder} from '../../recording/recording-files.ts';
import {nodeReportsOf} from '../../triage/node-reports.ts';
import {secretsWarning} from '../../triage/report/incident-report.ts';
import {reportArchive, reportText} from '../../triage/report/report-files.ts';
import {saveReport} from '../../triage/report/save-report.ts';
import {readFiles} from '../../triage/sources/read-files.ts';
import {unreachableStatus} from '../command-line/exit-status.ts';
import type {CommandIo} from '../io/command-io.ts';
import {withIncident} from './incident.ts';

/** The deadline for reading logs, events and files. They are read in parallel, so a silent host costs this time only once. */
const readMs = 20_000;

export type ReportOptions = {
  readOnly: boolean;
  timeout: number;
  /** How many seconds of the past to read. */
  seconds: number;
  /** A time within the wanted incident, by this machine's clock; undefined selects the newest incident. */
  at?: number | undefined;
  /** The file to create. When undefined, a report goes to standard output, and an archive is named after the cluster and the time. */
  output: string | undefined;
  full: boolean;
  /** Whether to remove passwords and keys from the report. */
  redact: boolean;
};

/** `pgaf report`: writes a post-mortem in Markdown, or an archive with all related files. The exit status is 1 when writing fails. */
export function report(
  cluster: ClusterConfiguration,
  options: ReportOptions,
  io: CommandIo,
): Promise<{status: number; problem?: Problem}> {
  return withIncident(cluster, options, io, async incident => {
    const {snapshot, assessment, now, docker, isReached, collector, past: read} = incident;
    const reading = {snapshot, docker, host: collector.host, deadlineMs: readMs};
    const [past, files] = await Promise.all([
      read(options.seconds, readMs),
      options.full ? readFiles(reading) : undefined,
    ]);
    const facts = {
      snapshot,
      assessment,
      past,
      at: options.at,
      witnesses: nodeReportsOf(snapshot, assessment, past.keepers),
    };
    const status = isReached ? 0 : unreachableStatus;
    const secrets = !options.redact;
    if (secrets) io.stderr(`pgaf: WARNING: ${secretsWarning}\n`);
    if (!options.full && options.output === undefined) {
      io.stdout(reportText(facts, secrets));
      return {status};
    }
    const time = new Date(now).toISOString().slice(0, 16).replaceAll(/[-:]/g, '');
    const name = `incident-${encodeURIComponent(cluster.name)}-${time}${secrets ? '-with-secrets' : ''}`;
    const file = options.output ?? `${name}.tar.gz`;
    const recorded = recordedSince(recordingFolder(stateFolder(process.env), cluster.name), past.since);
    const content =
      files === undefined
        ? reportText(facts, secrets)
        : await reportArchive(name, {...facts, now, docker, files, recorded}, secrets);
    const saved = await saveReport(file, content);
    if (!saved.ok) return {status: 1, problem: saved.problem};
    io.stderr(`pgaf: the report is in ${file}\n`);
    return {status};
  });
}
