/** One jump host from ProxyJump, or from `jump:` in pgaf's configuration. */
type JumpHop = {destination: string; user?: string; port?: number};

/** Parses `[user@]host[:port]`, `[user@][v6]:port` or `ssh://…`. Returns undefined for any other text. */
export function parseHop(text: string): JumpHop | undefined {
  const match =
    /^(?:ssh:\/\/)?(?:(\S+)@)?(?:\[([0-9A-Fa-f:.%A-Za-z]+)\]|([A-Za-z0-9_][A-Za-z0-9_.-]*))(?::(\d{1,5}))?\/?$/.exec(
      text.trim(),
    );
  if (match === null) return undefined;
  const [, user, bracketed, plain, port] = match;
  const destination = bracketed ?? plain;
  if (destination === undefined || (user?.startsWith('-') ?? false)) return undefined;
  if (port !== undefined && (Number(port) < 1 || Number(port) > 65_535)) return undefined;
  return {destination, ...(user === undefined ? {} : {user}), ...(port === undefined ? {} : {port: Number(port)})};
}

/** Splits a ProxyJump value into its jump hosts, nearest first. `none` gives an empty list. */
export function splitChain(value: string): string[] {
  return value.trim().toLowerCase() === 'none' ? [] : value.split(',').map(hop => hop.trim());
}
