import {routerLoginFile, type routerService} from './router-service.ts';

/**
 * login.sh reads the router.env that a person has written. As an `env_file`, Compose would cut a password at ` #` and replace `$NAME`, and no way of
 * quoting works for every password in both of its versions.
 */
export const loginScript = String.raw`#!/bin/sh
# Usage: login.sh FILE COMMAND... Runs the command with the variables of the file. Written by pgaf.
# A value is the rest of its line, without one pair of quotes around it. No character needs an escape.
while IFS= read -r line || [ -n "$line" ]; do
  line=${'$'}{line%"$(printf '\r')"}
  name=${'$'}{line%%=*} value=${'$'}{line#*=}
  case $name in '' | *[!A-Z_]* | "$line") continue ;; esac
  case $value in \'*\' | \"*\") value=${'$'}{value#?}; value=${'$'}{value%?} ;; esac
  export "$name=$value"
done <"$1" || exit
shift

# Only the owner of the file and root may read it. The router itself needs no privileges.
nobody='setpriv --reuid 65534 --regid 65534 --clear-groups --no-new-privs'
if $nobody true 2>/dev/null; then HOME=/tmp exec $nobody "$@"; fi
exec "$@"
`;

/** Changes the Compose service of a router so that login.sh reads router.env, and Compose does not. */
export function withMountedLogin({env_file: _file, volumes, entrypoint, ...service}: ReturnType<typeof routerService>) {
  return {
    ...service,
    user: 'root',
    cap_add: ['DAC_OVERRIDE', 'SETUID', 'SETGID'],
    volumes: [...volumes, ...['login.sh', routerLoginFile].map(name => `./${name}:/pgaf/${name}:ro`)],
    entrypoint: ['/bin/sh', '/pgaf/login.sh', `/pgaf/${routerLoginFile}`, ...entrypoint],
  };
}
