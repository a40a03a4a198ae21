import type {Situation} from '../../actions/action.ts';
import {bad, good} from '../../outcome/outcome.ts';
import {connectivityLines} from '../../triage/connectivity.ts';
import {nodeReportsOf} from '../../triage/node-reports.ts';
import {reportArchive, reportText} from '../../triage/report/report-files.ts';
import {saveReport} from '../../triage/report/save-report.ts';
import {readFiles} from '../../triage/sources/read-files.ts';
import {type AuditReader, type RecordingReader, readHistory} from '../../triage/sources/read-history.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {PromptCommand} from '../prompt/prompt.ts';
import type {PastEventsReader} from './past-events-reader.ts';

type TriageContext = Pick<ConsoleContext, 'situation' | 'host' | 'clock'> & {
  /** Reads the audit log. Without this function, the cluster's event history does not include the actions of operators. */
  audit?: AuditReader | undefined;
  recorded?: RecordingReader | undefined;
  saveReport?: typeof saveReport | undefined;
};

const reportsSeconds = 24 * 3600;
const deadlineMs = 20_000;

/** The `:report FILE` command: writes the same report as `pgaf report`. */
export function reportCommand(context: TriageContext): PromptCommand {
  return {
    name: 'report',
    parameters: 'FILE [--full]',
    help: 'write a post-mortem of the newest incident to a new file; --full: a support bundle with all logs and settings',
    complete: before => (before.length === 1 ? ['--full'] : []),
    async run(_words, text) {
      const file = text.replace(/(?:^|\s)--full(?=\s|$)/, '').trim();
      if (file === '') return bad('configuration', 'name a new file', {remedy: ':report incident.md'});
      const isFull = /(?:^|\s)--full(?=\s|$)/.test(text);
      const {host, recorded} = context;
      const situation = context.situation();
      const [past, files] = await Promise.all([
        readReportPeriod(context, situation),
        isFull ? readFiles({...situation, host, deadlineMs}) : undefined,
      ]);
      const witnesses = nodeReportsOf(situation.snapshot, situation.assessment, past.keepers);
      const facts = {...situation, past, witnesses, recorded: recorded?.(past.since) ?? []};
      const content =
        files === undefined ? reportText(facts, false) : await reportArchive('incident', {...facts, files}, false);
      const saved = await (context.saveReport ?? saveReport)(file, content);
      return saved.ok ? good({text: `saved to ${file}`}) : saved;
    },
  };
}

function readReportPeriod({host, audit, recorded, clock}: TriageContext, {snapshot, assessment, docker}: Situation) {
  return readHistory({
    snapshot,
    assessment,
    docker,
    host,
    clock,
    deadlineMs,
    seconds: reportsSeconds,
    audit: audit ?? (() => Promise.resolve(good([]))),
    recorded,
  });
}

/** The `:reach` command: tests a login from each node to every other node. `show` opens the triage screen, which shows the failing layer. */
export function reachCommand(past: Pick<PastEventsReader, 'logIn'>, show: () => void): PromptCommand {
  return {
    name: 'reach',
    parameters: '',
    help: 'find out what keeps two nodes apart: try to log in from each node to every other node. Failed logins appear in the logs of PostgreSQL',
    async run() {
      show();
      const reach = await past.logIn();
      const [first, ...more] = connectivityLines(reach);
      if (first === undefined) return good({text: 'no container answered'});
      return good({text: more.length === 0 ? first.trim() : `${more.length + 1} connections fail: see the table`});
    },
  };
}
