# Arguments: `ADDRESS PORT` of each port. A connection is closed at once, so no server sees a login.
number=0
set -f
for target in "$@"; do
  {
    # shellcheck disable=SC2016,SC2086
    text=$(LC_ALL=C timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/$1"' $target 2>&1)
    echo "pgaf_port $number $? $(echo "$text" | head -n 1)"
  } &
  number=$((number + 1))
done
wait
