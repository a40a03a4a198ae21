# Stores the dump of standard input as the file or directory `dump`, and prints its first bytes in hexadecimal.
set -e
# With -f, zstd also reads gzip, xz and lz4, and passes anything else through.
zstd -dcqf >dump || { echo 'error: the dump cannot be unpacked: it is truncated or damaged' >&2; exit 1; }
first=dump
skipped=0
if [ "$(head -c 8 dump | tr '\0' /)" = toc.dat/ ]; then
  # This is the tar format of pg_dump. Any other tar file has a directory.
  skipped=512
elif [ "$(tail -c +258 dump | head -c 5 | tr -cd '[:lower:]')" = ustar ]; then
  mkdir unpacked
  tar -xf dump -C unpacked
  rm dump
  contents=$(find unpacked -name toc.dat)
  if ! [ -f "$contents" ]; then
    echo 'error: this is no dump of pg_dump, which has exactly one file toc.dat' >&2
    exit 1
  fi
  mv "${contents%/*}" dump
  first=dump/toc.dat
fi
# A newer pg_restore runs in another container, as another user.
chmod -R a+rX dump
od -An -tx1 -j"$skipped" -N7 "$first"
