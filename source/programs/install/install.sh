set -e
umask 022
prefix=$1 name=$2 bytes=$3 sum=$4
cd "$prefix/lib/pgaf"
file=incoming-$name
new=new-$name-$$
trap 'rm -rf "$file" "$new" "next-$$"' EXIT
here=$(wc -c < "$file")
[ "$here" -eq "$bytes" ] || { echo "only $here of $bytes bytes arrived" >&2; exit 1; }
checksum() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi; }
[ -z "$sum" ] || [ "$(checksum < "$file" | cut -c 1-64)" = "$sum" ] || { echo "the copy has another checksum than the archive" >&2; exit 1; }
mkdir "$new"
tar -xf "$file" -C "$new"
set -- "$new"/*/
top=${1%/}
if [ -d "$top/node" ] && [ ! -e "$top/node/libexec/node" ]; then
  mkdir -p "$top/node/libexec"
  ln current/node/libexec/node "$top/node/libexec"
  ln current/node/LICENSE "$top/node"
fi
version=$("$top/pgaf" --version </dev/null) || { echo "the program does not start there" >&2; exit 1; }
# A later installation trusts a directory of this name, so its files have to be on disk first.
find "$top" ! -type l -exec sync {} +
[ -d "$name" ] || mv "$top" "$name"
ln -s "$name" "next-$$"
if [ "$(uname -s)" = Linux ]; then mv -fT "next-$$" current; else mv -fh "next-$$" current; fi
mkdir -p "$prefix/bin" "$prefix/share/man/man1" "$prefix/share/bash-completion/completions"
ln -sfn ../lib/pgaf/current/pgaf "$prefix/bin/pgaf"
ln -sfn ../../../lib/pgaf/current/dist/share/pgaf.1 "$prefix/share/man/man1/pgaf.1"
ln -sfn ../../../lib/pgaf/current/dist/share/pgaf.bash "$prefix/share/bash-completion/completions/pgaf"
sync . "$prefix/bin"
running=$(if [ -d /proc/self ]; then ls -l /proc/[0-9]*/exe; else lsof -a -c node -d txt; fi 2>/dev/null) || :
for old in *; do
  case $old in (current|"$name"|incoming-*|new-*|next-*) continue ;; esac
  case $running in (*"$PWD/$old/"*) ;; (*) rm -rf "$old" ;; esac
done
echo "$version"
command -v pgaf || :
