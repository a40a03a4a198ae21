import {requiredParameters} from '../../cluster/setup/compared-parameters.ts';
import {keeperProcessLines} from '../../docker/keeper-process.ts';
import {singleQuoteWord} from '../../text/quoting.ts';
import {sequencesStatement} from '../clients/sequences.ts';
import {asOwnerOnly} from '../owner-only.ts';
import {findServingServer} from '../serving-server.ts';
import {monitorReachLines} from './monitor-reach.ts';
import {librariesStatement, replicationLogin, setupMark, setupStatements, unloggedStatement} from './setup-queries.ts';

/** `postgres -C` reads the configuration files as a start does, prints one value and ends. It touches nothing in PGDATA. */
const ofFiles = `
sed -n -E 's/^(MemTotal|SwapTotal|HugePages_Total|Hugepagesize): *([0-9]+).*/${setupMark} \\1 \\2/p' /proc/meminfo
printf '%s\\n' "${setupMark} data $data" "${setupMark} user $(id -u)"
stat -f -c '${setupMark} shm %S %b' /dev/shm
case $(stat -L -c %a .) in *700 | *750) ;; *) bad open data "$data" ;; esac
[ -e recovery.conf ] && bad invalid leftover "$data/recovery.conf"
for link in pg_tblspc/*; do
  [ -L "$link" ] || continue
  echo "${setupMark} tablespace $(readlink "$link")"
  if ! [ -d "$link/" ]; then bad missing tablespace "$(readlink "$link")"
  elif ! [ -w "$link/" ]; then bad unwritable tablespace "$(readlink "$link")"; fi
done
read -r program _ <postmaster.opts
[ -x "$program" ] || program=$(command -v postgres)
LC_ALL=C "\${program%/*}/pg_controldata" -D "$data" | sed -n -E "s/^(Latest checkpoint's TimeLineID|Min recovery ending loc's timeline): */${setupMark} timeline /p"
LC_ALL=C ls -r pg_wal/ | sed -n -E '/^([0-9A-F]{8})[0-9A-F]{16}$/{s//${setupMark} wal-timeline \\1/p;q;}'
if [ -n "$program" ] && ! words=$("$program" -C port -D "$data" -c lc_messages=C -c log_line_prefix= -c log_destination=stderr -c log_error_verbosity=default -c log_min_messages=warning 2>&1); then
  printf '%s\\n' "$words" | sed -n 's/^/${setupMark} refusal /p'
elif ! { sed -n 8p postmaster.pid | grep -q ready && [ -d "/proc/$(sed -n 1p postmaster.pid)" ]; }; then
  for name in ${requiredParameters.join(' ')}; do
    echo "${setupMark} value $name $("$program" -C "$name" -D "$data")"
  done
  [ -e standby.signal ] && "\${program%/*}/pg_controldata" -D "$data" |
    sed -n -E -e 's/xacts/transactions/; s/xact/transaction/' -e 's/^(max_[a-z_]+) setting: */${setupMark} replayed \\1 /p'
  { ls -t log/* | head -n 2; echo startup.log; } | while read -r log; do tail -n 100 "$log"; done |
    sed -n -E 's/.*FATAL:  (directory|could not set permissions on directory) "(.*)"( does not exist|: .*)$/\\2/p' | sort -u |
    while read -r folder; do
      if ! [ -d "$folder" ]; then bad missing replay "$folder"; elif ! [ -O "$folder" ]; then bad foreign replay "$folder"; fi
    done
fi`;

/** A shell function that checks the file $2, which the parameter $1 names. Of a private key, it prints only the public key. */
const checkFile = `
look() {
  case $1 in
    *_libraries | function)
      case $2 in '$libdir'/*) file=$libraries/\${2#*/} ;; */*) file=$2 ;; *) file=$libraries/$2 ;; esac
      [ -f "$file" ] || [ -f "$file.so" ] || bad missing "$@"
      return ;;
    ssl_passphrase_command) asks=yes; return ;;
    ssl_ciphers) [ -z "$openssl" ] || openssl ciphers -s -tls1_2 "$2" | grep -q . || bad invalid "$@"; return ;;
    log_directory) [ -e "$2" ] || { [ -w "$(dirname "$2")" ] && return; } ;;
  esac
  [ -e "$2" ] || { bad missing "$@"; return; }
  case $1 in *_director*) [ -w "$2" ] || bad unwritable "$@"; return ;; esac
  [ -r "$2" ] || { bad unreadable "$@"; return; }
  case $1 in
    ssl_ca_file) grep -q 'BEGIN.* CERTIFICATE' "$2" || bad invalid "$@" ;;
    ssl_cert_file)
      echo "${setupMark} certificate-file $2"
      sed -n -e '/BEGIN CERTIFICATE/,/END CERTIFICATE/s/^/${setupMark} certificate /p' -e '/END CERTIFICATE/q' "$2" ;;
    ssl_key_file)
      case $(stat -L -c '%u %a' "$2") in
        "$(id -u) "*00 | '0 '*[04]0) ;;
        "$(id -u) "* | '0 '*) bad open "$@" ;;
        *) bad foreign "$@" ;;
      esac
      [ -n "$openssl" ] && [ -z "$asks" ] || return
      public=$(openssl pkey -in "$2" -passin pass: -pubout) || { bad invalid "$@"; return; }
      echo "${setupMark} key-file $2"
      echo "$public" | sed -n 's/^/${setupMark} key /p' ;;
  esac
}`;

/** With more databases than this, the script connects to them only on request, because a hundred databases take seconds. */
const fewDatabases = 10;

/** The checks that need a running server. A standby has its primary's catalogs, so it can find its own missing libraries. */
const ofServer = `
${findServingServer}
PGPORT=$(sed -n 4p "$pid")
export PGPORT PGCLIENTENCODING=SQL_ASCII PGOPTIONS="$PGOPTIONS -c search_path=pg_catalog -c lc_messages=C"
ask() { psql -X -q -A -t -w -d postgres; }
openssl=$(command -v openssl) asks='' databases=''
printf '%s\\n' ${singleQuoteWord(setupStatements)} | (PGOPTIONS=; ask) | {
  while read -r word rest; do
    case $word in
      ${setupMark}) printf '%s %s\\n' "$word" "$rest" ;;
      libraries) libraries=$rest; [ -e standby.signal ] || echo "${setupMark} libraries" $(ls "$rest" | sed -n 's/\\.so$//p' | grep -v '_and_') ;;
      database) databases="$databases $rest" ;;
      needs) look "\${rest%% *}" "\${rest#* }" </dev/null ;;
    esac
  done
  set -- $databases
  [ $# -gt 0 ] || exit
  [ $# -le ${fewDatabases} ] || [ -n "$visits_all" ] || { echo '${setupMark} unvisited'; exit; }
  for each in $databases; do
    printf '\\\\connect "%s"\\n%s\\n%s\\n%s\\n' "$each" ${singleQuoteWord(librariesStatement)} ${singleQuoteWord(unloggedStatement)} ${singleQuoteWord(sequencesStatement)}
  done | ask | sort -u | while read -r word rest; do
    case $word in
      needs) look "\${rest%% *}" "\${rest#* }" </dev/null ;;
      sequence | unlogged) printf '%s\\n' "${setupMark} $word $rest" ;;
    esac
  done
}
while read -r variable; do export "\${variable:-PGAPPNAME=pgaf}"; done <<END_OF_VARIABLES
$(tr '\\0' '\\n' <"/proc/$(sed -n 1p "$pid")/environ" | grep -E '^(HOME|PGPASS[A-Z]*|PGSSL[A-Z]*)=')
END_OF_VARIABLES
configuration=\${XDG_CONFIG_HOME:-\${HOME:-}/.config}/pg_autoctl$data/pg_autoctl.cfg
sed -n 's/^network_partition_timeout *= */${setupMark} partition /p' "$configuration"
${monitorReachLines(`${setupMark} reach`)}
${keeperProcessLines(`${setupMark} autoctl`)}
[ -e standby.signal ] || exit
printf '%s\\n' ${singleQuoteWord(replicationLogin)} | ask 2>&1 | sed -n 's/^/${setupMark} replication /p'`;

/** pg_rewind empties the files that it copies, and fills them later. */
const noteRewind = `! [ -s postmaster.pid ] && grep -qsx pg_rewind /proc/[0-9]*/comm && echo '${setupMark} rewinding'`;

/** Shell lines that print the setup of the PostgreSQL in `data`. They only read, and need no running server. */
export const setupLines = `
(
cd "$data" && [ -e PG_VERSION ] || exit
bad() { printf '%s\\n' "${setupMark} bad $*"; }
${checkFile.trim()}
${noteRewind}
${ofFiles.trim()}
${noteRewind}
${ofServer.trim()}
) 2>/dev/null </dev/null
echo '${setupMark} end'`.trim();

/** The setup script as one line for standard input. It is too long for the command line of an SSH session. */
export const setupInput = `${setupLines.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`;

/** Like `setupInput`, but the script connects to every database, however many there are. */
export const visitingInput = `visits_all=yes; ${setupInput}`;

/** Reads the line with the setup script from standard input, and leaves the rest of the input unread. */
export const takeSetup = 'IFS= read -r setup';

export const runSetup = `${asOwnerOnly}\neval "$(printf %b "$setup")"`;

export const setupScript = `${takeSetup}\n${runSetup}`;
