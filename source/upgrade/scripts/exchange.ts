import {notedFile} from '../../postgres/setup/node-parameters.ts';
import {programText} from '../../programs/program-text.ts';
import {serverLines} from './servers.ts';

/*
 * These scripts run in the volume of a stopped server. Each of them may be interrupted, and run again. Below `upgrade` are the server of the new version
 * before its first start (`new`), the server from before the upgrade (`old`), the new one after a return (`left`), and one that another node's data has
 * replaced (`replaced`).
 */

/** While this file exists, gate.sh starts no server. */
export const holdScript = 'mkdir -p "$HOME/upgrade" && : >"$HOME/upgrade/hold" && sync "$HOME/upgrade"';
const releaseScript = 'rm -f "$HOME/upgrade/hold"';
export const clearScript = 'rm -rf "$HOME/upgrade"';

/** Takes back a pg_upgrade. That is possible until a server starts on the new data. */
export const revertUpgradeScript = `set -e
cd "$HOME"
[ ! -e upgrade/old/pgaf ] || { echo 'the data was exchanged already' >&2; exit 1; }
[ ! -e pgaf/global/pg_control.old ] || mv pgaf/global/pg_control.old pgaf/global/pg_control
rm -rf upgrade`;

/**
 * Deletes what is no way back, and releases the server. The old data of the upgraded node shares its files with the new data, and pg_upgrade has marked
 * it. With the argument `old`, the old data goes in any case.
 */
export const tidyScript = `set -e
cd "$HOME/upgrade" 2>/dev/null || exit 0
if [ "$1" = old ] || [ -e old/pgaf/global/pg_control.old ]; then rm -rf old/pgaf/PG_VERSION old/pgaf/base old; fi
rm -rf new programs libraries bin
${releaseScript}`;

/** `find_data MAJOR` sets `found` to the folder with the newest server of that version, or fails. */
const findDataFunction = `find_data() {
  for found in . upgrade/new upgrade/old upgrade/left upgrade/replaced; do
    if grep -qsx "$1" "$found/pgaf/PG_VERSION" && [ -f "$found/pgaf/global/pg_control" ]; then return 0; fi
  done
  return 1
}`;

/**
 * Prints `data TIMELINE primary` or `data TIMELINE LSN` if the volume has a server of the version in its argument. The LSN is that of the last commit
 * that a standby has received, or a later one. The script only reads.
 */
export const positionScript = String.raw`set -e
cd "$HOME"
${findDataFunction}
find_data "$1" || exit 0
cd "$found/pgaf"
LC_ALL=C pg_controldata . >/tmp/control
control() { sed -n "s/^$1: *//p" /tmp/control; }
if [ ! -e standby.signal ] && [ ! -e recovery.signal ]; then
  timeline=1
  for file in pg_wal/*.history; do [ ! -e "$file" ] || timeline=$((0x$(basename "$file" .history))); done
  echo "data $timeline primary"
  exit
fi
timeline=$(control "Min recovery ending loc's timeline") from=$(control 'Minimum recovery ending location')
if [ "$timeline" = 0 ]; then
  timeline=$(control "Latest checkpoint's TimeLineID") from=$(control "Latest checkpoint's REDO location")
fi
# pg_waldump always ends with an error at the end of the WAL.
{ pg_waldump --path pg_wal --timeline "$timeline" --start "$from" --rmgr Transaction 2>/dev/null || :; } |
  awk -v data="data $timeline" -v last="$from" 'match($0, /lsn: [0-9A-F\/]+/) { last = substr($0, RSTART + 5, RLENGTH - 5) } END { print data, last }'`;

/** The settings that tie a node to its former cluster. */
const formerSettings =
  'synchronous_standby_names|default_transaction_read_only|primary_conninfo|primary_slot_name|recovery_[a-z_]+';

/** pg_autoctl runs CREATE DATABASE, which fails if template1 was sorted by another C library. */
export const refreshTemplateStatement = 'alter database template1 refresh collation version';

/**
 * Prepares a server for a cluster that is created again around one node, and deletes no data that it finds in place. Arguments: the role, the stanza of
 * the archive, the version that the cluster gets, and the old version.
 *
 * `first` gets its data of that version, as a primary that no monitor knows. `monitor` gets its data too if it has any, and forgets its nodes. `other`
 * gets no data, and stays held, because the first node to register becomes the primary. PGDATA always moves last, so it tells how far a move has come.
 */
export const exchangeScript = programText('upgrade/exchange.sh', {
  SERVER_LINES: serverLines,
  FIND_DATA_FUNCTION: findDataFunction,
  FORMER_SETTINGS: formerSettings,
  NOTED_FILE: notedFile,
  HOLD_SCRIPT: holdScript,
  REFRESH_TEMPLATE_STATEMENT: refreshTemplateStatement,
  RELEASE_SCRIPT: releaseScript,
});
