import {notedFile} from '../../bootstrap/survey/noted-parameters.ts';
import {serverLines} from './servers.ts';

/*
 * These scripts run in the volume of a stopped server. Each of them may be interrupted, and run again. Below `upgrade` are the server of the new version
 * before its first start (`new`), the server from before the upgrade (`old`), and the new one after a return (`left`).
 */

/** While this file exists, gate.sh starts no server. */
export const holdScript = 'mkdir -p "$HOME/upgrade" && : >"$HOME/upgrade/hold" && sync "$HOME/upgrade"';
export const releaseScript = 'rm -f "$HOME/upgrade/hold"';
export const clearScript = 'rm -rf "$HOME/upgrade"';

/** Takes back a pg_upgrade. That is possible until a server starts on the new data. */
export const takeBackScript = `set -e
cd "$HOME"
[ ! -e upgrade/old ] || { echo 'the data was exchanged already' >&2; exit 1; }
[ ! -e pgaf/global/pg_control.old ] || mv pgaf/global/pg_control.old pgaf/global/pg_control
rm -rf upgrade`;

/** Prints `kept` if the volume has the data of the version in its argument. */
export const hasOldDataScript = `cd "$HOME"
! grep -qsx "$1" upgrade/old/pgaf/PG_VERSION pgaf/PG_VERSION || echo kept`;

/** Deletes what is no way back, and releases the server. Its arguments are folders below `upgrade`. */
export const tidyScript = `set -e
for folder in new programs libraries bin "$@"; do rm -rf "$HOME/upgrade/$folder"; done
${releaseScript}`;

/** The settings that tie a node to its former cluster. */
const formerSettings =
  'synchronous_standby_names|default_transaction_read_only|primary_conninfo|primary_slot_name|recovery_[a-z_]+';

/** A node with other data writes to a stanza of its own, as after a restore. */
const functions = `${serverLines}
role=$1 stanza=$2
cd "$HOME"
move() {
  from=$1 to=$2; shift 2
  for part; do
    [ -e "$from/$part" ] || continue
    mkdir -p "$(dirname "$to/$part")"
    mv -T "$from/$part" "$to/$part"
  done
  sync "$HOME" "$HOME/upgrade"
}
server_parts='pgaf .config/pg_autoctl .local/share/pg_autoctl'
put_away() {
  [ ! -e "upgrade/$1.done" ] || return 0
  ${holdScript}
  move . "upgrade/$1" $server_parts
  : >"upgrade/$1.done"
}
detach() {
  sed -i -E '/^(${formerSettings}) *=/d' "$1/postgresql.auto.conf"
  [ ! -f "$1/postgresql-auto-failover-standby.conf" ] || : >"$1/postgresql-auto-failover-standby.conf"
  for file in "$1/postgresql.auto.conf" "$1/${notedFile}"; do
    [ ! -f "$file" ] || sed -i "/^archive_command/s/--stanza=[^ ]*/--stanza=$stanza/" "$file"
  done
  rm -rf "$1"/pg_replslot/*
}`;

/** pg_autoctl runs CREATE DATABASE, which fails if template1 was sorted by another C library. */
export const refreshTemplateStatement = 'alter database template1 refresh collation version';

/** Arguments: the role (`monitor`, `first` or `other`) and the stanza. The other nodes stay held, because the first node to register becomes the primary. */
export const exchangeScript = `${functions}
[ "$role" = other ] || [ -d upgrade/new/pgaf ] || [ -e upgrade/old.done ] || fail 'the upgraded data is missing'
put_away old
if [ "$role" = first ] && [ -d upgrade/new/pgaf ]; then
  detach upgrade/new/pgaf
  alone "$HOME/upgrade/new/pgaf" postgres '${refreshTemplateStatement}'
fi
move upgrade/new . $server_parts
[ "$role" = other ] || ${releaseScript}`;

/** The same for the way back. The first node was a standby, so it ends its recovery. The old monitor forgets its nodes. */
export const exchangeBackScript = `${functions}
put_away old
put_away left
kept=$HOME/upgrade/old/pgaf
if [ "$role" = first ] && [ -d "$kept" ]; then
  detach "$kept"
  [ ! -e "$kept/standby.signal" ] || mv "$kept/standby.signal" "$kept/recovery.signal"
  start "$kept" -c restore_command=false -c hot_standby=off
  stop
  move upgrade/old . pgaf
elif [ "$role" = monitor ]; then
  [ ! -d "$kept" ] || alone "$kept" pg_auto_failover 'delete from pgautofailover.node; update pgautofailover.formation set number_sync_standbys = 0'
  move upgrade/old . $server_parts
fi
[ "$role" = other ] || ${releaseScript}`;
