import {unsafeNames} from './unsafe-parameters.ts';

/**
 * A standby does not start if one of these parameters is lower than on its primary (CheckRequiredParameterValues in xlogrecovery.c). To raise one,
 * restart the standbys first. To lower one, restart the primary first (PostgreSQL documentation, Hot Standby, Administrator's Overview).
 */
export const requiredParameters: readonly string[] = [
  ...['max_connections', 'max_worker_processes', 'max_wal_senders', 'max_prepared_transactions'],
  'max_locks_per_transaction',
];

/** The parameters that change the meaning of a client's statements, or make them fail. Tuning parameters may differ between nodes. */
export const clientParameters: readonly string[] = [
  ...['search_path', 'timezone', 'datestyle', 'intervalstyle', 'standard_conforming_strings', 'bytea_output'],
  ...['default_transaction_isolation', 'default_tablespace', 'default_text_search_config', 'row_security'],
  ...['statement_timeout', 'lock_timeout', 'idle_in_transaction_session_timeout', 'idle_session_timeout'],
  ...['transaction_timeout', 'temp_file_limit', 'synchronous_commit', 'wal_level', 'track_commit_timestamp'],
  ...['ssl_min_protocol_version', 'ssl_max_protocol_version'],
];

/** The parameters that list libraries for PostgreSQL to load. */
export const libraryParameters: readonly string[] = ['shared_preload_libraries', 'session_preload_libraries'];

/** The recovery target parameters. Each of them makes a standby stop its replay at a certain point. */
export const targetParameters: readonly string[] = ['', '_lsn', '_name', '_time', '_xid'].map(
  kind => `recovery_target${kind}`,
);

/** Every parameter that a rule reads. None of them holds a secret. */
export const comparedParameters: readonly string[] = [
  ...requiredParameters,
  ...clientParameters,
  ...libraryParameters,
  ...unsafeNames,
  ...['superuser_reserved_connections', 'max_replication_slots', 'hot_standby', 'archive_mode', 'ssl'],
  ...['shared_buffers', 'huge_pages', 'default_transaction_read_only', 'data_directory', 'hba_file'],
];
