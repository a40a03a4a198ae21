# pg_autoctl has no hooks, but it takes the programs of PostgreSQL from the directory of the pg_ctl in its configuration. This directory links to them all,
# except for four wrappers. These call this script only under a pg_autoctl that it has started, so an older script or a temporary container is not affected.
wrappers="$HOME/${WRAPPER_FOLDER}"

# pg_autoctl 2.0 and 2.1 run `pg_ctl status -D DATA`, and 2.2 runs `pg_ctl -D DATA status`.
pg_ctl_wrapper() {
  cat <<END
#!/bin/sh
case "\${PGAF_START_SCRIPT:+ \$* }" in *' promote '*) sh "\$PGAF_START_SCRIPT" after-promote \$PPID </dev/null >/dev/null 2>&1 & ;; esac
{ [ "\${1:-}" = status ] || [ "\${3:-}" = status ]; } && [ -n "\${PGAF_START_SCRIPT:-}" ] && grep -qs 'node.active' /proc/\$PPID/cmdline || exec $1 "\$@"
$1 "\$@"
status=\$?
sh "\$PGAF_START_SCRIPT" after-status </dev/null >/dev/null 2>&1
exit \$status
END
}

postgres_wrapper() {
  cat <<END
#!/bin/sh
unset PGPASSFILE PGREQUIREAUTH PGSSLMODE
[ -z "\${PGAF_START_SCRIPT:-}" ] || [ "\${1:-}" != -D ] || [ -e "\$2/standby.signal" ] || sh "\$PGAF_START_SCRIPT" before-postgres </dev/null >/dev/null 2>&1
upstream=
[ -z "\${PGAF_START_SCRIPT:-}" ] || [ "\${1:-}" != -D ] || [ ! -e "\$2/standby.signal" ] || upstream=\$(sh "\$PGAF_START_SCRIPT" upstream </dev/null 2>/dev/null)
exec $1 "\$@" \${upstream:+-c "primary_conninfo=\$upstream"}
END
}

overwriter_wrapper() {
  cat <<END
#!/bin/sh
case "\${PGAF_AUTHENTICATION:-} \$*" in 'scram-sha-256 '*sslmode=require*) export PGCHANNELBINDING=require ;; esac
[ -z "\${PGAF_START_SCRIPT:-}" ] || sh "\$PGAF_START_SCRIPT" before-overwrite "\$@" </dev/null >/dev/null 2>&1
[ \$? != ${OVERWRITE_REFUSED} ] || { echo 'pgaf: this data may have the only copy of a commit, and could not be kept: free disk space' >&2; exit 1; }
exec $1 "\$@"
END
}

# It writes only what differs, so that a full disk keeps the wrappers of the last start.
write_wrappers() {
  [ -n "$real_pg_ctl" ] && mkdir -p "$wrappers" || return
  for program in "${real_pg_ctl%/*}"/*; do
    wrapper=$wrappers/${program##*/}
    case ${program##*/} in
    pg_ctl) text=$(pg_ctl_wrapper "$program") ;;
    postgres) text=$(postgres_wrapper "$program") ;;
    pg_rewind | pg_basebackup) text=$(overwriter_wrapper "$program") ;;
    *)
      [ "$(readlink "$wrapper")" = "$program" ] || ln -sf "$program" "$wrapper" || return
      continue
      ;;
    esac
    [ -L "$wrapper" ] || [ "$(cat "$wrapper")" != "$text" ] || continue
    echo "$text" >"$wrapper.new" && chmod 700 "$wrapper.new" && sync "$wrapper.new" && mv "$wrapper.new" "$wrapper" && sync "$wrappers" || return
  done
}

# Sets `pg_ctl` to the one for pg_autoctl. The volume may be mounted with noexec. With the repairs off, the wrappers still verify the primary.
choose_pg_ctl() {
  real_pg_ctl=$(command -v pg_ctl)
  pg_ctl=$real_pg_ctl
  if write_wrappers 2>/dev/null && "$wrappers/pg_ctl" --version >/dev/null 2>&1; then
    pg_ctl=$wrappers/pg_ctl
  else
    say "ERROR: cannot write or run $wrappers/pg_ctl: an election does not wait for the replay of this node"
  fi
  export PGAF_START_SCRIPT="$0"
  grep -qs '^pg_ctl *=' "$configuration" && ! grep -qxF "pg_ctl = $pg_ctl" "$configuration" || return 0
  sed "s,^pg_ctl *=.*,pg_ctl = $pg_ctl," "$configuration" >"$configuration.new" && sync "$configuration.new" && mv "$configuration.new" "$configuration"
}
