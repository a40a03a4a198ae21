/** A NOTICE or WARNING that PostgreSQL sends with a result. The console shows it, because some warnings appear nowhere else. */
export type ServerNotice = {severity: 'NOTICE' | 'WARNING'; message: string; detail?: string; hint?: string};

/** An error as PostgreSQL sends it; `code` is its SQLSTATE. */
export type DatabaseError = {code: string; message: string; detail?: string; hint?: string};

/** The monitor's answer to a call: the function's value (null for void), or its refusal. Notices come with either. */
export type MonitorAnswer =
  | {ok: true; value: boolean | null; notices: readonly ServerNotice[]}
  | {ok: false; error: DatabaseError; notices: readonly ServerNotice[]};

/** A call of one of the monitor's functions, with its SQL name and arguments (pgautofailover.sql). */
export type MonitorCall =
  | {call: 'create_formation'; formation: string}
  | {call: 'perform_failover'; formation: string; group: number}
  | {call: 'perform_promotion'; formation: string; node: string}
  | {call: 'start_maintenance'; nodeId: number}
  | {call: 'stop_maintenance'; nodeId: number}
  | {call: 'set_node_candidate_priority'; formation: string; node: string; priority: number}
  | {call: 'set_node_replication_quorum'; formation: string; node: string; quorum: boolean}
  | {call: 'set_formation_number_sync_standbys'; formation: string; standbys: number}
  /** An UPDATE of the table, which has none of the function's checks. */
  | {call: 'zero_sync_standbys'; formation: string}
  | {call: 'remove_node'; nodeId: number; force: boolean};

/** SQLSTATEs of the monitor's refusals (errcodes.h). */
export const sqlState = {
  objectNotInPrerequisiteState: '55000',
  invalidParameterValue: '22023',
  undefinedObject: '42704',
  internal: 'XX000',
} as const;

/** The result of a monitor function: its value, or an error that rolls the whole call back. Notices are sent separately, as they arise. */
export type MonitorFunctionOutcome = {value: boolean | null} | {error: DatabaseError};

/** Sends a NOTICE or WARNING to the caller. */
export type NoticeSender = (notice: ServerNotice) => void;

/** Builds the error result of a monitor function. The default SQLSTATE is that of a plain `ereport(ERROR)`. */
export function refusal(
  message: string,
  more: {code?: string; detail?: string; hint?: string} = {},
): MonitorFunctionOutcome {
  return {error: {code: more.code ?? sqlState.internal, message, ...without(more)}};
}

function without({detail, hint}: {detail?: string; hint?: string}): {detail?: string; hint?: string} {
  return {...(detail === undefined ? {} : {detail}), ...(hint === undefined ? {} : {hint})};
}
