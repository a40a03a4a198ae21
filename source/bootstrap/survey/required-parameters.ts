/**
 * PostgreSQL of a standby does not start with less of these than its primary has (CheckRequiredParameterValues of xlogrecovery.c). So with more of
 * one the standbys are the first to start anew, and with less the primary (PostgreSQL documentation, Hot Standby, Administrator's Overview).
 */
export const requiredParameters: readonly string[] = [
  ...['max_connections', 'max_worker_processes', 'max_wal_senders', 'max_prepared_transactions'],
  'max_locks_per_transaction',
];
