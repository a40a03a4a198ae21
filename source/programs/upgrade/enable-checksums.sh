# Turns on the data checksums of a node in maintenance, whose PGDATA is in `data`. pg_checksums changes the control file last, so an interruption does no harm.
export LC_ALL=C
command -v pg_checksums >/dev/null || { echo 'this image has no pg_checksums' >&2; exit 1; }
control() { pg_controldata -D "$data" | sed -n "s/^$1: *//p"; }
case $(control 'Data page checksum version') in [1-9]*) exit 0 ;; esac
! pg_ctl status -D "$data" >/dev/null || pg_ctl stop -D "$data" --mode fast --timeout 3600 --silent || exit
case $(control 'Database cluster state') in
'shut down'*) ;;
*) echo 'PostgreSQL was not stopped cleanly: end the maintenance of this node, then repeat the command' >&2; exit 1 ;;
esac

report=$(mktemp) || exit
pg_checksums --enable --progress -D "$data" >"$report" 2>&1 &
worker=$!
trap 'kill $worker 2>/dev/null; wait; rm -f "$report"' EXIT
trap 'exit 1' HUP INT PIPE TERM
began=$(date +%s) turn=0
# pg_checksums takes no lock. If somebody ends the maintenance, it must not write beside pg_rewind or PostgreSQL.
while sleep 0.1 && kill -0 $worker 2>/dev/null; do
  if [ -e "$data/postmaster.pid" ] || grep -qsx pg_rewind /proc/[0-9]*/comm; then
    echo 'stopped, because this node is being started' >&2
    exit 1
  fi
  turn=$((turn + 1))
  [ $((turn % 100)) != 0 ] || tail -n 1 "$report" | awk -F '[/ ]' -v "spent=$(($(date +%s) - began))" \
    '/computed/ && $1 > 0 { printf "%d %% of %d MB, about %d min left\n", 100 * $1 / $2, $2, spent * ($2 - $1) / $1 / 60 + 1 }'
done
wait $worker && exit
tail -n 1 "$report" >&2
exit 1
