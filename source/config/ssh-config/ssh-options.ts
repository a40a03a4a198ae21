import type {Outcome} from '../../outcome/outcome.ts';
import type {TransportOptions} from '../../ssh/transport/transport-options.ts';

/** The ssh_config settings of one destination that pgaf uses. Paths may still hold `~`, `%` tokens and `${VARIABLES}`. */
export type SshOptions = {
  hostName: string;
  port: number;
  user: string;
  /** The configured key files. If the list is empty, ssh's default files apply. */
  identityFiles: string[];
  identitiesOnly: boolean;
  /** The value of IdentityAgent: a socket, `none`, `SSH_AUTH_SOCK` or `$VARIABLE`. Undefined if it is not configured. */
  identityAgent: string | undefined;
  userKnownHostsFiles: string[];
  globalKnownHostsFiles: string[];
  /** The configured host key algorithms. If undefined, ssh's default order applies. */
  hostKeyAlgorithms: string[] | undefined;
  hostKeyAlias: string | undefined;
  /** The value of ProxyJump. Both `none` and undefined mean that there is no jump host. */
  proxyJump: string | undefined;
  way: TransportOptions;
};

/** Values that are fixed before ssh_config is read. Like options on ssh's command line, they override ssh_config and take part in `Match`. */
export type GivenOptions = {address?: string | undefined; port?: number | undefined; user?: string | undefined};

/** Looks up the ssh_config settings for an alias, a DNS name or an address. */
export type SshOptionsReader = (destination: string, given: GivenOptions) => Promise<Outcome<SshOptions>>;
