import type {Outcome, Problem} from '../cluster/problem.ts';
import {typedExec} from '../docker/container-command.ts';
import type {SessionContainer, SessionProgram} from './container-session.ts';
import {onlyShows} from './reads-only.ts';
import type {SessionEnd} from './session-end.ts';

/** The audit record of a session. It is written when the session begins, and again with the same id when the session ends. */
export type SessionRecord = {
  id: string;
  program: SessionProgram;
  place: SessionContainer;
  terminal: boolean;
  startedAt: number;
  ended?: {at: number; end: SessionEnd};
};

/** Records a session in the audit log. The session starts even if this fails, because an operator needs a shell during an incident. */
export type RecordSession = (record: SessionRecord) => Outcome<void>;

/** Records the start of a session, and returns a function that records its end. Read-only pg_autoctl commands are not recorded. */
export function sessionBegins(
  begun: Omit<SessionRecord, 'ended'>,
  record: RecordSession,
  now: () => number,
): (end: SessionEnd) => void {
  if (begun.program.kind === 'autoctl' && onlyShows(begun.program.words)) return () => undefined;
  record(begun);
  return end => void record({...begun, ended: {at: now(), end}});
}

/** Wraps the recording of sessions, and remembers why the last record could not be written. */
export function noticingProblems(record: RecordSession): {record: RecordSession; problem(): Problem | undefined} {
  let problem: Problem | undefined;
  return {
    record(session) {
      const written = record(session);
      if (!written.ok) problem = written.problem;
      return written;
    },
    problem: () => problem,
  };
}

/** The command that a person would type on the container's host. */
export function typedArgv({program, place, terminal}: SessionRecord): readonly string[] {
  return typedExec(place.docker, [terminal ? '-it' : '-i'], place.container, wordsOf(program));
}

function wordsOf(program: SessionProgram): readonly string[] {
  switch (program.kind) {
    case 'shell':
      return ['sh'];
    case 'psql':
      return ['psql', ...program.words];
    case 'autoctl':
      return ['pg_autoctl', ...program.words];
    case 'exec':
      return program.words;
  }
}
