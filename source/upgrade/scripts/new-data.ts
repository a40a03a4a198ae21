import {carrySettingsFunction, serverLines} from './servers.ts';

/*
 * pg_upgrade needs the programs of both versions in one container. They come from the image that the node runs, with the libraries that the new image
 * lacks. So an upgrade builds no image for that, and needs no network. Everything is in the folder `upgrade` beside PGDATA.
 */

/** Runs in a node, connected to its server, and prints an archive of its PostgreSQL. The compiler for JIT is large, and is not needed. */
export const packProgramsScript = String.raw`set -e
folders=$(psql -XAtc "select setting from pg_config where name in ('BINDIR', 'PKGLIBDIR', 'SHAREDIR')")
libraries=$(find $folders -type f \( -perm -100 -o -name '*.so' \) ! -name 'llvmjit*' -exec ldd {} + 2>/dev/null | awk '$2 == "=>" && $3 ~ /^\// { print $3 }' | sort -u)
tar -ch --ignore-failed-read --exclude='llvmjit*' --exclude=bitcode -f - $folders $libraries 2>/dev/null`;

/** Runs in the new image, and reads that archive. */
export const unpackProgramsScript = `set -e
cd "$HOME"
mkdir -p upgrade/programs upgrade/libraries
tar -xf - -C upgrade/programs
known=$(/sbin/ldconfig -p)
for library in $(find "$HOME/upgrade/programs" -name '*.so.*'); do
  case $known in *"/$(basename "$library")"*) ;; *) ln -sf "$library" upgrade/libraries/ ;; esac
done
ln -s "$(dirname "$(find "$HOME/upgrade/programs" -name pg_ctl | head -n 1)")" upgrade/bin
LD_LIBRARY_PATH=$HOME/upgrade/libraries upgrade/bin/postgres --version >/dev/null || { echo 'the old PostgreSQL does not run in the new image' >&2; exit 1; }`;

const bothVersionsLines = `${serverLines}
export LD_LIBRARY_PATH="$HOME/upgrade/libraries"
old=$HOME/pgaf new=$HOME/upgrade/new/pgaf
control() { "$HOME/upgrade/bin/pg_controldata" "$old" | sed -n "s/^$1: *//p"; }`;

/** Creates empty data that fits the old data. pg_upgrade carries the encoding and the locale over. Its argument is the first superuser. */
export const createDataScript = String.raw`${bothVersionsLines}
checksums=--data-checksums
[ "$(control 'Data page checksum version')" != 0 ] || checksums=$(initdb --help | grep -o -e --no-data-checksums || :)
mkdir -p "$HOME/upgrade/new"
initdb -D "$new" -U "$1" --encoding=UTF8 --locale=C --no-sync --wal-segsize=$(($(control 'Bytes per WAL segment') / 1048576)) $checksums >/tmp/initdb.log 2>&1 ||
  fail "initdb has failed: $(tail -n 2 /tmp/initdb.log | tr '\n' ' ')"`;

/**
 * Upgrades the data of a server that was stopped cleanly, and prints `checkpoint LSN`. The tables become hard links, so their size does not matter. The old
 * data stays whole until a server starts on the new data. Its argument is the first superuser.
 */
export const upgradeDataScript = String.raw`${bothVersionsLines}
${carrySettingsFunction}
echo "checkpoint $(control 'Latest checkpoint location')"
carry_settings "$old" "$new"
cd "$HOME/upgrade"
[ "$durable" = on ] || unsynced=--no-sync
if ! pg_upgrade --link --jobs "$(nproc)" -U "$1" -b "$HOME/upgrade/bin" -d "$old" -B "$(dirname "$(command -v pg_upgrade)")" -D "$new" --socketdir /tmp \
  -o "$closed" -O "$closed -c fsync=off" $unsynced >pg_upgrade.log 2>&1; then
  words=$(awk '/ ok$|^Checking|^-+$/ { text = ""; next } !/^(WARNING|DETAIL|HINT):|onsult the last|probable cause|exiting|in the file:|upgrade\/new/ { text = text " " $0 } END { print text }' pg_upgrade.log)
  found=$(cat "$new"/pg_upgrade_output.d/*/*.txt 2>/dev/null | head -n 8; grep -hE 'ERROR:|FATAL:' "$new"/pg_upgrade_output.d/*/log/*.log | head -n 1)
  fail "error: pg_upgrade has failed: $(echo "$words $found" | tr -s ' \n' ' ')"
fi`;
