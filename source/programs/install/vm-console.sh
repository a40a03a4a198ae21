# Keeps the files with which `pgaf` on a VM opens one cluster. Arguments: what to do, and the name of the cluster's folder.
set -e
umask 077
task=$1 name=$2
base=$HOME/.config/pgaf
own=clusters/$name/pgaf.yaml

# Whether `pgaf install-on` has written the default file for this cluster alone, and nobody has changed it. That file needs a forwarded agent.
is_copy() {
  [ "$(tail -n +2 config.yaml | sha256sum | cut -c 1-16)" = "$(sed -n '1s/.* //p' config.yaml)" ] &&
    [ "$(grep '^  - name: ' config.yaml)" = "$(grep '^  - name: ' "$own")" ]
}

make_default() {
  cd "$base"
  [ -e "$own" ] && [ -e "clusters/$name/key" ] || return 0
  if [ ! -e config.yaml ] || is_copy; then ln -sf "$own" config.yaml; fi
}

case $task in
configure)
  mkdir -p "$base/clusters/$name"
  cd "$base"
  # Somebody may have edited the file, and not applied it yet.
  [ ! -e "$own" ] || cp "$own" "$own.old"
  (cd "clusters/$name" && sh -s)
  make_default
  ;;
key)
  mkdir -p "$base/clusters/$name"
  cd "$base/clusters/$name"
  # The key that works stays, so that an update that was started here can be resumed here.
  if [ -s key.pub ] && grep -qsF "$(cut -d ' ' -f 2 key.pub)" "$HOME/.ssh/authorized_keys"; then cp key former-key; fi
  sh -s
  [ -e former-key ] || cp key former-key
  make_default
  ;;
note)
  cd "$base/clusters/$name"
  sh -s
  ;;
remove)
  [ -d "$base/clusters/$name" ] || exit 0
  cd "$base"
  [ "$(readlink config.yaml)" != "$own" ] || rm config.yaml
  rm -r "clusters/${name:?}"
  # Another cluster or another configuration may still need the program.
  rmdir clusters "$base" 2>/dev/null || exit 0
  if [ "$(id -u)" = 0 ]; then prefix=/usr/local; else prefix=$HOME/.local; fi
  [ "$(readlink "$prefix/bin/pgaf")" = ../lib/pgaf/current/pgaf ] || exit 0
  rm -rf "$prefix/bin/pgaf" "$prefix/lib/pgaf" "$prefix/share/man/man1/pgaf.1" "$prefix/share/bash-completion/completions/pgaf" "$HOME/.cache/pgaf"
  ;;
esac
