#!/bin/sh
# Starts PgBouncer, pauses it while router.lua wants that, and notes its state. This file is ${SIGNATURE}.
umask 077
cd /tmp || exit
quoted() { printf '%s\n' "$1" | sed 's/"/""/g; s/.*/"&"/'; }
printf '%s %s\n' "$(quoted "$PGUSER")" "$(quoted "$PGPASSWORD")" >pool.logins
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj /CN=pgaf-pool -keyout pool.key -out pool.crt 2>/dev/null
cat pool.crt pool.key >pool.pem

admin() { PGOPTIONS='' PGCHANNELBINDING=disable psql -XAtqw -h /tmp -p "$PGAF_POOL_PORT" -U pgbouncer -d pgbouncer "$@" 2>/dev/null; }

# PgBouncer has no channel binding. So a pool on a VM shows the cluster's certificate to its clients, and trusts only those of the nodes. They differ
# during an update. Both come over the login of the checks, which has channel binding. Succeeds if a file has changed.
certificate_function='${CERTIFICATE_FUNCTION}'
fetch_certificates() (
  for node in $PGAF_NODES; do
    place=${node#*=} file=certificate-${node%%=*}
    timeout 5 psql -XAtqw -h "${place%:*}" -p "${place##*:}" -d 'connect_timeout=2 target_session_attrs=any' \
      -c "select $certificate_function()" >"new-$file" 2>/dev/null && mv "new-$file" "$file" && echo "$file" &
  done >pool-sources
  wait
  source=$(sort pool-sources | head -n 1)
  [ -n "$source" ] || exit
  sed -n '/^-----BEGIN CERT/,/^-----END CERT/p' certificate-* >pool.crt.new
  ! { cmp -s pool.crt.new pool.crt && cmp -s "$source" pool.pem; } && cp "$source" pool.pem.new && mv pool.pem.new pool.pem && mv pool.crt.new pool.crt
)
rm -f certificate-* pool-trusts
if [ -z "$certificate_function" ] || fetch_certificates; then touch pool-trusts; fi
while [ -n "$certificate_function" ]; do
  if [ -e pool-trusts ]; then sleep 10; else sleep 0.5; fi
  if fetch_certificates; then until admin -c reload </dev/null; do sleep 0.5; done; touch pool-trusts; fi
done &

# router.lua writes a number when a login of the pool waits. It finds that number in "pool-tried" when the primary has answered a trial.
answers() {
  [ -e pool-trusts ] || return 1
  pg_isready -q -t 15 -h 127.0.0.1 -p ${WRITES_PORT} -d 'application_name=pgaf-trial target_session_attrs=any'
  case $? in 1 | 2) return 1 ;; esac
}
rm -f pool-asks pool-tried
mkfifo pool-asks
while read -r number; do
  until answers; do sleep 0.2; done
  echo "$number" >pool-tried
done <>pool-asks &

while :; do pgbouncer /pgaf/pgbouncer.ini; sleep 1; done &

note() {
  read -r now _ </proc/uptime
  printf '%s|%s|\n' "$now" "$2" >"$1"
}

# Shows pgaf that this pool has no open transaction, with a session on the primary.
acknowledge() {
  for node in $PGAF_NODES; do
    place=${node#*=}
    [ "${node%%=*}" != "$1" ] || psql -Xqw -h "${place%:*}" -p "${place##*:}" -c 'select pg_sleep(3)' \
      -d 'application_name=${PAUSED_SIGNAL} connect_timeout=2 target_session_attrs=any' >/dev/null 2>&1
  done
}

# The file "change" has the name of the old primary while the pool is to pause. $1 says whether it is paused: yes, no or down.
follow() {
  old=
  [ ! -s change ] || read -r old <change
  if [ -z "$old" ]; then
    asked=
    [ "$1" != yes ] || admin -c resume </dev/null
  elif [ -z "$asked" ]; then
    asked=yes
    { { [ "$1" = down ] || admin -c pause; } && acknowledge "$old"; } &
  fi
}

while :; do
  printf '%s\n' 'show pools \watch 1' | admin -x | while IFS='|' read -r key value; do
    case $key in
      cl_waiting) clients=$value ;;
      maxwait) seconds=$value; [ "$seconds" -lt 2 ] || note pool-waits yes ;;
      maxwait_us) [ "$clients" = 0 ] || note pool-queue "$clients $seconds $value" ;;
    esac
  done
  sleep 1
done &

while :; do
  printf '%s\n' 'show state \watch 0.1' | admin | while IFS='|' read -r key value; do
    [ "$key" != paused ] || { note pool-paused "$value"; follow "$value"; }
  done
  follow down
  sleep 0.3
done
