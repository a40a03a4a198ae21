# Arguments: `ADDRESS PORT` of each port. A connection is closed at once, so no server sees a login.
number=0
set -f
for target in "$@"; do
  {
    # shellcheck disable=SC2016,SC2086
    text=$(LC_ALL=C timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/$1"' $target 2>&1)
    status=$?
    # On a VM without spare CPU, even an attempt that needs no network times out.
    [ $status != 124 ] || timeout 0.5 bash -c : || exit
    echo "pgaf_port $number $status $(echo "$text" | head -n 1)"
  } &
  number=$((number + 1))
done
wait
