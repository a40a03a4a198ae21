# pg_autoctl makes a certificate for one year with an RSA key, whenever it creates or copies a server. It has no option for that, and takes the first
# openssl in its PATH. This one asks for ten years and an ECDSA key, which makes each login cheaper. A copy keeps the certificate of its source.
choose_certificates() {
  openssl=$(command -v openssl) && mkdir -p "$HOME/.pgaf-bin" || return 0
  printf '%s\n' '#!/bin/sh' \
    "[ \"\$1 \$2 \$3 \$4 \$5\" = 'req -new -x509 -days 365' ] || exec $openssl \"\$@\"" \
    "[ ! -s \"\$9\" ] || [ ! -s \"\${11}\" ] || exit 0" \
    "shift 5; exec $openssl req -new -x509 -days 3650 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 \"\$@\"" >"$HOME/.pgaf-bin/openssl"
  # The disk may be full, or mounted with noexec.
  if chmod 700 "$HOME/.pgaf-bin/openssl" && "$HOME/.pgaf-bin/openssl" version | grep -q .; then PATH=$HOME/.pgaf-bin:$PATH; fi
}

# How the server encrypts. `pgaf enable-tls` changes that while the container runs.
ssl() { sed -n "/^\[ssl\]/,/^\[/s/^$1 *= *//p" "$configuration" 2>/dev/null; }

# With channel binding, the other server has to prove that it knows the password, on this very TLS connection.
binds_channel() { [ "${PGAF_AUTHENTICATION:-}" = scram-sha-256 ] && [ "$(ssl sslmode)" = require ]; }

# The login to another node. The address of a lost VM may belong to a stranger, who must not get the password.
node_login() {
  printf 'host=%s port=%s user=pgautofailover_replicator dbname=%s' "$1" "$2" "${3:-postgres}"
  if binds_channel; then printf ' channel_binding=require'; fi
  case $(ssl sslmode) in verify-*) printf ' sslmode=verify-ca sslrootcert=%s' "$(ssl ca_file)" ;; esac
}

# Prints the primary_conninfo for a standby that is about to start. pg_autoctl has no option for channel binding, and PGCHANNELBINDING would also
# apply to postgres_fdw and subscriptions. pg_autoctl restarts PostgreSQL whenever it changes this parameter, so the command line can override it.
bound_upstream() {
  [ -e "$PGDATA/standby.signal" ] && binds_channel && upstream=$(postgres -D "$PGDATA" -C primary_conninfo) || return 0
  case $upstream in *password=*) ;; *sslmode=require*) echo "$upstream channel_binding=require" ;; esac
}

# pg_autoctl's own logins to its source cannot require channel binding, because PGCHANNELBINDING would break its login to the local socket.
# So it has a password file of its own, without a password for these addresses. An empty list makes the file a link to ~/.pgpass.
keeper_passwords="$HOME/.pgpass-of-keeper"

withhold_password() (
  [ -f "$HOME/.pgpass" ] || exit
  umask 077
  if [ -z "$1" ]; then
    [ ! -L "$keeper_passwords" ] || exit 0
    ln -s .pgpass "$keeper_passwords.$$"
  else
    echo "$1" | sed 's/:/\\:/g; s/$/:*:*:pgautofailover_replicator:/' >"$keeper_passwords.$$" && cat "$HOME/.pgpass" >>"$keeper_passwords.$$"
  fi && mv "$keeper_passwords.$$" "$keeper_passwords" && exit
  rm -f "$keeper_passwords.$$"
  exit 1
)

# From libpq 16 on, a login can refuse every method but SCRAM. Over TLS, the real server then refuses a relay that has dropped the channel binding.
guard_keeper_logins() {
  if [ -e "$keeper_passwords" ]; then export PGPASSFILE="$keeper_passwords"; fi
  if [ "${PGAF_AUTHENTICATION:-} ${PGAF_SSL:-}" = 'scram-sha-256 --ssl-self-signed' ]; then export PGREQUIREAUTH=none,scram-sha-256 PGSSLMODE=require; fi
}

is_self_signed() {
  issuer=$(openssl x509 -in "$1" -noout -issuer_hash) && [ "$issuer" = "$(openssl x509 -in "$1" -noout -subject_hash)" ]
}

# Clients that cannot require channel binding have a copy of the certificate, so all nodes must show the same one. Once a minute, a standby compares
# its own with that of the primary.
share_certificate() (
  [ "$PGAF_ROLE" = node ] && [ -e "$PGDATA/standby.signal" ] && [ -z "$(find /tmp/pgaf-certificate -mmin -1)" ] || exit 0
  [ "$(ssl sslmode)" = require ] && postgres_is_ready && cd "$PGDATA" || exit 0
  primary=$(awk -F '|' -v "me=$PGAF_NAME" '$1 != me && $4 == $5 && $4 ~ /^(primary|wait_primary|single)$/ && $7 == "t" {print $2, $3}' "$members")
  set -- $primary
  [ $# = 2 ] || exit 0
  pair=$(
    PGCONNECT_TIMEOUT=2 timeout 3 psql -w -d "$(node_login "$1" "$2")" -X -A -t -q -v ON_ERROR_STOP=1 -v "own=$(sha256sum <server.crt)" <<'SQL'
select pg_read_file('server.crt') || pg_read_file('server.key')
 where not pg_is_in_recovery() and encode(sha256(pg_read_binary_file('server.crt')), 'hex') <> left(:'own', 64)
SQL
  ) || exit 0
  touch /tmp/pgaf-certificate
  [ -n "$pair" ] && is_self_signed server.crt || exit 0
  umask 077
  trap 'rm -f server.crt.new server.key.new' EXIT
  echo "$pair" | sed '/^-----END CERTIFICATE/q' >server.crt.new && echo "$pair" | openssl pkey >server.key.new && is_self_signed server.crt.new &&
    openssl x509 -in server.crt.new -noout -checkend 0 >/dev/null &&
    [ "$(openssl x509 -in server.crt.new -noout -pubkey)" = "$(openssl pkey -in server.key.new -pubout)" ] && sync server.crt.new server.key.new || exit 0
  trap - EXIT
  mv server.key.new server.key && finish_certificate && pg_ctl reload --silent && say 'this standby now has the certificate of the primary'
)

# PostgreSQL would not start after a power cut between the two renames.
finish_certificate() {
  [ -e "$PGDATA/server.crt.new" ] && [ ! -e "$PGDATA/server.key.new" ] || return 0
  key=$(openssl pkey -in "$PGDATA/server.key" -pubout) && [ "$key" = "$(openssl x509 -in "$PGDATA/server.crt.new" -noout -pubkey)" ] &&
    mv "$PGDATA/server.crt.new" "$PGDATA/server.crt" && sync "$PGDATA"
}
