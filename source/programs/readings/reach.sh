mode=$1 role=$2 number=0
shift 2
setting() { pg_autoctl config get "$1" 2>/dev/null; }
uri=$(setting pg_autoctl.monitor)
if [ "$mode" = login ]; then secret=$(setting replication.password) tls=$(setting ssl.sslmode); fi
try() {
  number=$1
  if [ "$2" = monitor ]; then
    place=$(echo "$uri" | sed -e 's,^[a-z]*://,,' -e 's,[/?].*,,' -e 's,.*@,,')
    host=${place%:*} port=${place##*:}
    secret=$(echo "$uri" | sed -n 's,^[a-z]*://[^:/@]*:\([^@/]*\)@.*,\1,p')
    case $secret in *%*) secret=$(text=$secret bash -c 'printf %b "${text//%/\\x}"') ;; esac
    line=$(echo "$uri" | sed 's,^\([a-z]*://[^:/@]*\):[^@/]*@,\1@,') query='select 1'
  else
    host=$2 port=$3
    line="host=$host port=$port user=$role dbname=postgres sslmode=${tls:-prefer}" query='select 1'
    if [ "$role" = pgautofailover_replicator ]; then line="$line replication=true" query=IDENTIFY_SYSTEM; fi
    # The address of a lost VM may belong to a stranger.
    if [ "$role $tls ${PGAF_AUTHENTICATION:-}" = 'pgautofailover_replicator require scram-sha-256' ]; then line="$line channel_binding=require"; fi
  fi
  if [ "$mode" = login ]; then
    text=$(PGPASSWORD=$secret PGCONNECT_TIMEOUT=3 psql -X -w -d "$line" -c "$query" 2>&1 >/dev/null)
  elif command -v bash >/dev/null; then
    text=$(timeout 3 bash -c ': <"/dev/tcp/$0/$1"' "$host" "$port" 2>&1)
  else
    text=$(pg_isready --timeout 3 --host "$host" --port "$port" --username "$role" --dbname postgres 2>&1)
  fi
  echo "pgaf_reach $number $? $(echo "$text" | tr '\n' ' ')"
}
for target in "$@"; do
  try $number $target &
  number=$((number + 1))
done
wait
