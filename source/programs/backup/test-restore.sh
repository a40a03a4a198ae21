export LC_ALL=C PGHOST=/tmp PGPORT=5432 PGUSER=$3 PGDATABASE=postgres PGDATA=${COPY_FOLDER}
unset PGOPTIONS PGSERVICE PGHOSTADDR
log=/tmp/trial.log
give_up() { echo "$1" >&2; exit 1; }
fault() {
  reason=$({ grep -E -m 1 'PANIC:|FATAL:|error:|ERROR:' $log || tail -n 1 $log; } | sed -E 's/^[0-9A-Z]{5} //')
  ! grep -q -E 'No space left|out of memory|Cannot allocate|by signal 9|statement timeout' $log || give_up "$1: $reason"
  echo "$1: $reason" >&2
  exit ${FAULT_STATUS}
}
image=$(postgres --version | sed 's/[^0-9]*\([0-9]*\).*/\1/')
[ "$image" = "$1" ] || give_up "the backup is of PostgreSQL $1, the image has PostgreSQL $image"
[ "$(id -u)" != 0 ] || give_up 'PostgreSQL cannot run as root'
cd $PGDATA || exit 1
nice pg_verifybackup --quiet $PGDATA 2>$log
case $? in 0) ;; 1) fault 'pg_verifybackup found a fault' ;; *) give_up "pg_verifybackup did not finish: $(cat $log)" ;; esac
${CLOSE_SERVER_LINES}
nice postgres 2>$log &
server=$!
until grep -q 'ready to accept connections' $log; do
  if ! kill -0 $server 2>/dev/null; then
    wait $server
    [ $? != 137 ] || give_up 'PostgreSQL was killed'
    fault 'PostgreSQL did not start'
  fi
  sleep 0.2
done
identifier=$(psql -XAtc 'select system_identifier from pg_control_system()' 2>>$log) || fault 'PostgreSQL did not answer'
echo "it has the system identifier $identifier, not $2" >/tmp/identifier.log
[ "$identifier" = "$2" ] || log=/tmp/identifier.log fault 'the data is of another cluster'
${ASK_DATABASES_FUNCTION}
ask_databases >&2 2>/tmp/answers.log
case $? in
0) ;;
${INVALID_STATUS}) give_up "$(cat /tmp/answers.log)" ;;
*) cat /tmp/answers.log >>$log; fault 'a database did not answer' ;;
esac
. ./read-data.sh
read_data $log >&2
