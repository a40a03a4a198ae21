import {type AuditLine, type AuditPlace, checkRecord, whoAndWhere} from '../../audit/audit-line.ts';
import type {BootstrapRecord} from '../../bootstrap/apply/bootstrap-record.ts';
import {argvOf} from '../../bootstrap/plan/step-argv.ts';

/** Builds the audit log line for a bootstrap, with its steps, their hosts and their results. */
export function bootstrapLine(
  {options, forced, checks, steps, startedAt, ended}: BootstrapRecord,
  id: string,
  docker: (host: string) => readonly string[],
  place: AuditPlace,
  now: number,
): AuditLine {
  const how = ended?.how;
  return {
    event: how === undefined ? 'begin' : how.kind === 'refused' ? 'refused' : 'end',
    id,
    ...whoAndWhere(place, now),
    action: 'bootstrap',
    title: ['Bootstrap', ...options.map(option => `--${option}`)].join(' '),
    target: null,
    value: null,
    options,
    forced,
    checks: checks.map(({host, ...check}) => {
      const {title, fault} = check;
      if (host === undefined) return checkRecord(check);
      return checkRecord({...check, title: `${host}: ${title}`, ...(fault && {fault: `${host}: ${fault}`})});
    }),
    steps: steps.map(({step, state}) => ({
      host: step.host,
      user: place.userOn(step.host) ?? null,
      argv: argvOf(step, docker),
      state,
      exitCode: state === 'succeeded' ? 0 : null,
    })),
    outcome: how?.kind ?? null,
    message: how === undefined || how.kind === 'done' ? null : how.message,
    durationSeconds: ended === undefined ? null : (ended.at - startedAt) / 1000,
    withoutWritesSeconds: null,
  };
}
