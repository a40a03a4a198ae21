import os from 'node:os';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';

/** The values that replace `~` and the tokens of ssh_config (TOKENS in its manual page) for one destination. */
export type TokenValues = {
  /** Replaces the token `%h`. */
  hostName: string;
  /** Replaces the token `%n`. */
  destination: string;
  /** Replaces the token `%p`. */
  port: number;
  /** Replaces the token `%r`. */
  user: string;
  /** Replaces the token `%u`. */
  localUser: string;
  /** Replaces the token `%d`, and `~`. */
  homeDirectory: string;
  /** Replaces the token `%k`. */
  hostKeyAlias: string;
  /** The environment variables that replace `${NAME}`. */
  environment: Readonly<Record<string, string | undefined>>;
};

/** Expands `~`, `%` tokens and `${VARIABLE}` in a path from ssh_config. As in ssh, an unknown token or variable is an error. */
export function expandPath(text: string, values: TokenValues): Outcome<string> {
  const unknown: string[] = [];
  const expanded = text
    .replace(/^~(?=\/|$)/, () => values.homeDirectory)
    .replaceAll(/%(.)|\$\{([^}]*)\}/g, (whole, token?: string, variable?: string) => {
      const value = token === undefined ? values.environment[variable ?? ''] : tokenValue(token, values);
      if (value === undefined) unknown.push(whole);
      return value ?? whole;
    });
  if (unknown.length > 0) {
    return bad(
      'configuration',
      `ssh_config has the path ${text} for ${values.destination}, and pgaf cannot tell what ${unknown.join(', ')} stands for`,
      {
        remedy: 'write the path out in ssh_config, or give identityFile and knownHostsFile in the configuration',
      },
    );
  }
  return good(expanded);
}

function tokenValue(token: string, values: TokenValues): string | undefined {
  switch (token) {
    case '%':
      return '%';
    case 'h':
      return values.hostName;
    case 'n':
      return values.destination;
    case 'p':
      return String(values.port);
    case 'r':
      return values.user;
    case 'u':
      return values.localUser;
    case 'd':
      return values.homeDirectory;
    case 'k':
      return values.hostKeyAlias;
    case 'i':
      return String(process.getuid?.() ?? '');
    case 'l':
      return os.hostname();
    case 'L':
      return os.hostname().split('.')[0];
    default:
      return undefined;
  }
}
