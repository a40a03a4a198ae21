/** The message that `findServingServer` prints when open sessions keep PostgreSQL from stopping after its crash recovery. */
export const waitsForSessions = 'PostgreSQL waits until every session has ended';

/**
 * Shell lines that set PGHOST to where the PostgreSQL of `data` takes connections, and end the script with status 2 while it serves nobody.
 *
 * When a primary was killed and comes back, pg_autoctl first runs PostgreSQL for itself, without TCP, to recover. Then it stops it in the way that
 * waits for every session (SIGTERM). One session of ours would keep the node from coming back for as long as it is open.
 *
 * PostgreSQL writes its process into line 1 of its pid file, the folder of its socket into line 5, its TCP address into line 6, and
 * "stopping" into line 8. Without a socket it is asked on loopback. Where PGDATA cannot be read, psql finds out.
 *
 * psql connects as the role of the owner of PGDATA. A standby may have another owner than the server that it was copied from, and then there is no
 * such role: PGUSER becomes the one that pg_autoctl itself connects as, which its configuration has.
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
