import {gzipSync} from 'node:zlib';
import {packTar} from 'modern-tar';
import {jsonWithoutClientText, withoutClientText} from '../../cluster/secrets/client-text.ts';
import {monitorName} from '../../cluster/setup/flaws.ts';
import {entryWithoutClientText} from '../../logs/client-entry.ts';
import {encodeObservation, observationsIn} from '../../recording/recording.ts';
import {escapeControls} from '../../text/safe-line.ts';
import {possibleActions} from '../possible-actions.ts';
import {eventFiles, type HostFiles} from '../sources/read-files.ts';
import {triageDocument} from '../triage-document.ts';
import {incidentReport, type ReportFacts, secretsWarning} from './incident-report.ts';
import {redact, type TextFile} from './redact.ts';

/** All data that a full report can contain. */
type ReportSources = ReportFacts & {
  /** The local time at which the sources were read. */
  now: number;
  /** The command that runs Docker on each host, by host name. */
  docker: ReadonlyMap<string, readonly string[]>;
  /** The files that were read from the hosts. */
  files: HostFiles;
  /** Lines that consoles on this machine have recorded. */
  recorded: Iterable<string>;
};

/** The post-mortem as text, without the archive. With `secrets`, nothing is masked. */
export function reportText(sources: ReportFacts, secrets: boolean): string {
  return escapeControls(
    secrets ? incidentReport(sources, true) : redact([]).clean(incidentReport(factsWithoutClientText(sources))),
  );
}

/** Builds a .tar.gz archive that has all files of the report in one folder. */
export function reportArchive(folder: string, given: ReportSources, secrets: boolean): Promise<Buffer> {
  const sources = secrets
    ? given
    : {...given, ...factsWithoutClientText(given), recorded: Iterator.from(given.recorded).map(lineWithoutClientText)};
  const {snapshot, assessment, now, docker, files: read, past, witnesses, recorded} = sources;
  const actions = possibleActions({snapshot, assessment, now, docker});
  const document = triageDocument({snapshot, assessment, actions, witnesses, ...past, now});
  const observation = encodeObservation({snapshot, at: now}, undefined, assessment.verdict.level);
  const files = [
    {path: 'report.md', text: incidentReport(sources, secrets)},
    {path: 'triage.json', text: `${JSON.stringify(document, null, 2)}\n`},
    {path: 'facts.json', text: `${JSON.stringify(JSON.parse(observation), null, 2)}\n`},
    ...eventFiles(past),
    {path: 'recording.jsonl', text: [...recorded, observation].map(line => `${line}\n`).join('')},
    ...read.files,
  ];
  const missing = [...past.missing, ...read.missing];
  const errors = [...new Set(missing.map(({what, problem}) => `${what}: ${problem.message}\n`))].join('');
  return packed(folder, [...(secrets ? asTheyAre(files) : withoutSecrets(files)), {path: 'errors.txt', text: errors}]);
}

/** The monitor has no rows of the application, and its errors say why it has refused a decision. */
function factsWithoutClientText(facts: ReportFacts): ReportFacts {
  const {snapshot, past} = facts;
  const [told] = observationsIn([lineWithoutClientText(encodeObservation({snapshot, at: past.now}, undefined))]);
  const logs = past.sources.logs.map(({name, entry}) => ({
    name,
    entry: name === monitorName ? entry : entryWithoutClientText(entry),
  }));
  return {
    ...facts,
    snapshot: {...snapshot, hosts: told?.snapshot.hosts ?? []},
    assessment: withoutClientText({...facts, now: past.now}).assessment,
    past: {...past, sources: {...past.sources, logs}},
  };
}

/** A line that cannot be read is left out, because it cannot be filtered. */
function lineWithoutClientText(line: string): string {
  const [observation] = observationsIn([line]);
  return observation === undefined ? '' : jsonWithoutClientText(line, observation.snapshot);
}

function asTheyAre(files: readonly TextFile[]): readonly TextFile[] {
  return [...files, {path: 'redaction.txt', text: `${secretsWarning}\nNothing was taken out: --no-redact.\n`}];
}

function withoutSecrets(files: readonly TextFile[]): readonly TextFile[] {
  const {files: clean, counts} = redact(files);
  return [...clean, {path: 'redaction.txt', text: [...counts].map(([rule, count]) => `${rule}: ${count}\n`).join('')}];
}

async function packed(folder: string, files: readonly TextFile[]): Promise<Buffer> {
  const entries = files.map(({path, text}) => {
    const body = Buffer.from(escapeControls(text));
    return {header: {name: `${folder}/${path}`, size: body.length}, body};
  });
  return gzipSync(await packTar(entries));
}
