import {shownCommand} from './quote.ts';
/** How one host is reached: what pgaf's configuration and ssh_config say, resolved. Paths are absolute. */
export type HostSettings = {
  /** The host's name in pgaf's configuration, or the name of a jump host. */
  name: string;
  /** DNS name or IP address. */
  address: string;
  port: number;
  user: string;
  /** The private keys in the order in which they are offered. A default key is listed only if its file exists. */
  identityFiles: string[];
  /** Offer these keys only, not all that the agent holds. */
  identitiesOnly: boolean;
  /** Socket of the ssh agent. */
  agentSocket: string | undefined;
  /** known_hosts files, the user's before the system's; those that do not exist hold no keys. */
  knownHostsFiles: string[];
  /** HostKeyAlgorithms of ssh_config, as far as they can be verified; undefined: the defaults. */
  hostKeyAlgorithms?: string[];
  /** The name under which the host key stands in known_hosts, when it is not the address. */
  hostKeyAlias?: string;
  /** StrictHostKeyChecking of ssh_config; undefined: a person is asked about unknown keys. */
  strictHostKeyChecking?: 'yes' | 'accept-new' | 'no';
  /** A file with host keys that are never accepted. */
  revokedHostKeysFile?: string;
  /** CertificateFile of ssh_config. */
  certificateFile?: string;
  /** A library that gives access to the keys of a token. */
  pkcs11Provider?: string;
  /** What is typed after `ssh` to reach this host by hand. */
  sshWords?: string[];
  /** ProxyCommand of ssh_config, with its tokens: a program that is run in place of a TCP connection. */
  proxyCommand?: string;
  /** ProxyUseFdpass of ssh_config: the ProxyCommand passes a connected socket back instead of relaying the bytes. */
  proxyUseFdpass?: true;
  /** Jump hosts, nearest first. Their own `jump` is empty: the chain is flat. */
  jump: HostSettings[];
  /** The timeouts that differ from `defaultTiming`. */
  timing?: Partial<ConnectionTiming>;
};

/** How long each step of a connection may take, and how its death is noticed. Milliseconds. */
export type ConnectionTiming = {
  /** How long name resolution and the TCP connection may take. */
  connectMs: number;
  /** How long the server may be silent from TCP to the verified host key; a person's time to answer does not count. */
  handshakeMs: number;
  /** How long the server may be silent between the verified host key and a session. */
  authenticateMs: number;
  /** A request is sent this often; after `keepaliveMisses` intervals without a byte from the host, the connection is dead. */
  keepaliveMs: number;
  keepaliveMisses: number;
};

export const defaultTiming: ConnectionTiming = {
  connectMs: 3000,
  handshakeMs: 4000,
  authenticateMs: 10_000,
  keepaliveMs: 5000,
  keepaliveMisses: 3,
};

/** What a person types to connect to a host by hand. */
export function commandOf({sshWords, name}: Pick<HostSettings, 'sshWords' | 'name'>): string {
  return shownCommand(['ssh', ...(sshWords ?? [name])]);
}

/** The label of a host in messages: `vm2 (10.77.0.12:22)`. It is only the name if that is also the address and the port is 22. */
export function hostLabel({name, address, port}: Pick<HostSettings, 'name' | 'address' | 'port'>): string {
  if (name === address && port === 22) return name;
  return `${name} (${address.includes(':') ? `[${address}]` : address}:${port})`;
}
