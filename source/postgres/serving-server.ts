/** The message that `findServingServer` prints when open sessions keep PostgreSQL from stopping after its crash recovery. */
export const waitsForSessions = 'PostgreSQL waits until every session has ended';

/**
 * Shell lines that set PGHOST to where the PostgreSQL of `data` accepts connections. They exit with status 2 while that server serves no clients.
 *
 * When a killed primary comes back, pg_autoctl first runs PostgreSQL without TCP to recover. It then stops PostgreSQL with SIGTERM, which waits for
 * every session. So an open session of pgaf would keep the node from coming back.
 *
 * The pid file has the process ID in line 1, the socket folder in line 5, the TCP address in line 6, and "stopping" in line 8. A server without a
 * socket is reached on the loopback. If PGDATA cannot be read, psql simply tries to connect.
 *
 * psql connects with the role that is named after the owner of PGDATA. That role is missing on a standby with another owner than the server that it
 * was copied from. PGUSER is then set to the role from pg_autoctl's configuration.
 */
export const findServingServer = `
pid=$data/postmaster.pid
export PGHOST=
if [ -r "$data/PG_VERSION" ]; then
  if ! [ -r "$pid" ] || ! [ -d "/proc/$(sed -n 1p "$pid")" ]; then
    echo "psql: error: PostgreSQL does not run: $pid: No such file or directory" >&2
    exit 2
  fi
  if [ -z "$(sed -n 6p "$pid")" ]; then
    case $(sed -n 8p "$pid") in stopping*) echo '${waitsForSessions}' ;; *) echo 'the database system is starting up' ;; esac >&2
    exit 2
  fi
  PGHOST=$(sed -n 5p "$pid")
  : "\${PGHOST:=127.0.0.1}"
  role=$(sed -n 's/^username = //p' "\${XDG_CONFIG_HOME:-\${HOME:-}/.config}/pg_autoctl$data/pg_autoctl.cfg" 2>/dev/null)
  if [ -n "$role" ] && [ "$role" != "$(id -un 2>/dev/null)" ]; then
    for user in '' "$role"; do
      PGUSER=$user psql -X -w -p "$(sed -n 4p "$pid")" -d postgres -c '' </dev/null >/dev/null 2>&1 || continue
      export PGUSER="$user"
      break
    done
  fi
fi`.trim();
