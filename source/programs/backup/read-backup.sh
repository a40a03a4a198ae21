# Prints the files of a backup. Arguments: its folder, and then each file with its SHA-256. Standard error gets the lines `read FILE BYTES` and
# `changed FILE`. A file that has changed is followed by bytes that gzip and zstd refuse.
cd "$1" || exit
shift
while [ $# -gt 0 ]; do
  exec 3<"$1"
  while sleep 1 2>/dev/null; do echo "read $1 $(awk '$1 == "pos:" { print $2 }' "/proc/$$/fdinfo/3")" >&2; done >/dev/null &
  reporter=$!
  { sum=$(nice sha256sum <"$1" 4>&- & cat <&3 >&4 || echo broken; wait); } 4>&1
  kill $reporter
  case $sum in
  "$2 "*) ;;
  *broken*) exit 1 ;;
  *) echo "changed $1" >&2; echo changed; exit 1 ;;
  esac
  shift 2
done
