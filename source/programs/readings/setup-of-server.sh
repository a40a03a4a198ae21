${FIND_SERVING_SERVER}
PGPORT=$(sed -n 4p "$pid")
export PGPORT PGCLIENTENCODING=SQL_ASCII PGOPTIONS="$PGOPTIONS -c search_path=pg_catalog -c lc_messages=C"
ask() { psql -X -q -A -t -w -d postgres; }
openssl=$(command -v openssl) asks='' databases=''
printf '%s\n' ${SETUP_STATEMENTS} | (PGOPTIONS=; ask) | {
  while read -r word rest; do
    case $word in
      ${SETUP_MARK}) printf '%s %s\n' "$word" "$rest" ;;
      libraries) libraries=$rest; [ -e standby.signal ] || echo "${SETUP_MARK} libraries" $(ls "$rest" | sed -n 's/\.so$//p' | grep -v '_and_') ;;
      database) databases="$databases $rest" ;;
      needs) look "${rest%% *}" "${rest#* }" </dev/null ;;
    esac
  done
  set -- $databases
  [ $# -gt 0 ] || exit
  [ $# -le ${FEW_DATABASES} ] || [ -n "$visits_all" ] || { echo '${SETUP_MARK} unvisited'; exit; }
  for each in $databases; do
    printf '\\connect "%s"\n%s\n%s\n%s\n%s\n' "$each" ${LIBRARIES_STATEMENT} ${UNLOGGED_STATEMENT} ${POLICIES_STATEMENT} ${SEQUENCES_STATEMENT}
  done | ask | sort -u | while read -r word rest; do
    case $word in
      needs) look "${rest%% *}" "${rest#* }" </dev/null ;;
      sequence | unlogged | policies) printf '%s\n' "${SETUP_MARK} $word $rest" ;;
    esac
  done
}
while read -r variable; do export "${variable:-PGAPPNAME=pgaf}"; done <<END_OF_VARIABLES
$(tr '\0' '\n' <"/proc/$(sed -n 1p "$pid")/environ" | grep -E '^(HOME|PGPASS[A-Z]*|PGSSL[A-Z]*)=')
END_OF_VARIABLES
configuration=${XDG_CONFIG_HOME:-${HOME:-}/.config}/pg_autoctl$data/pg_autoctl.cfg
sed -n 's/^network_partition_timeout *= */${SETUP_MARK} partition /p' "$configuration"
${MONITOR_REACH_LINES}
${KEEPER_PROCESS_LINES}
[ -e standby.signal ] || exit
printf '%s\n' ${REPLICATION_LOGIN} | ask 2>&1 | sed -n 's/^/${SETUP_MARK} replication /p'
