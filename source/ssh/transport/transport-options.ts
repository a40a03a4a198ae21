import type {Outcome} from '../../outcome/outcome.ts';
import type {HostSettings} from '../host-settings.ts';

/** The ssh_config options of a host that pgaf supports, other than address, user, keys and jump hosts. */
export type TransportOptions = {
  proxyCommand: string | undefined;
  proxyUseFdpass: boolean;
  strictHostKeyChecking: HostSettings['strictHostKeyChecking'];
  revokedHostKeys: string | undefined;
  certificateFile: string | undefined;
  pkcs11Provider: string | undefined;
};

const checking: Readonly<Record<string, HostSettings['strictHostKeyChecking']>> = {
  true: 'yes',
  false: 'no',
  'accept-new': 'accept-new',
};

/** Reads a host's transport options. `value` takes a lower-case keyword, and returns its first value in the output of `ssh -G`, if any. */
export function transportOptions(value: (keyword: string) => string | undefined): TransportOptions {
  return {
    proxyCommand: unlessNone(value('proxycommand')),
    proxyUseFdpass: value('proxyusefdpass') === 'yes',
    strictHostKeyChecking: checking[value('stricthostkeychecking') ?? ''],
    revokedHostKeys: unlessNone(value('revokedhostkeys')),
    certificateFile: unlessNone(value('certificatefile')),
    pkcs11Provider: unlessNone(value('pkcs11provider')),
  };
}

/** The settings of pgaf's own configuration that override ssh_config. */
type TransportInput = {
  address?: string | undefined;
  port?: number | undefined;
  user?: string | undefined;
  identityFiles?: readonly string[] | undefined;
  jump?: readonly string[] | undefined;
};

/** The transport settings of the host `name`. `jumps` means that it is behind jump hosts. `expand` replaces the tokens in a path. */
export function transportSettings(
  options: TransportOptions,
  name: string,
  given: TransportInput,
  jumps: boolean,
  expand: (path: string) => Outcome<string>,
): Partial<HostSettings> {
  const {pkcs11Provider, proxyCommand, proxyUseFdpass, strictHostKeyChecking, revokedHostKeys} = options;
  const certificate = options.certificateFile === undefined ? undefined : expand(options.certificateFile);
  // If the path cannot be expanded, it is kept as written. The file is then unreadable, so no host is trusted, as with ssh.
  const revoked = revokedHostKeys === undefined ? undefined : expand(revokedHostKeys);
  return {
    sshWords: [...sshArguments(given), name],
    ...(proxyCommand === undefined || jumps || given.jump !== undefined
      ? {}
      : {proxyCommand, ...(proxyUseFdpass ? {proxyUseFdpass} : {})}),
    ...(strictHostKeyChecking === undefined ? {} : {strictHostKeyChecking}),
    ...(pkcs11Provider === undefined ? {} : {pkcs11Provider}),
    ...(certificate?.ok === true ? {certificateFile: certificate.value} : {}),
    ...(revoked === undefined ? {} : {revokedHostKeysFile: revoked.ok ? revoked.value : (revokedHostKeys ?? '')}),
  };
}

function sshArguments({address, port, user, identityFiles, jump}: TransportInput): string[] {
  return [
    ...(address === undefined ? [] : ['-o', `HostName=${address.replaceAll('%', '%%')}`]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    ...(user === undefined ? [] : ['-l', user]),
    ...(identityFiles ?? []).flatMap(file => ['-i', file]),
    ...(jump === undefined ? [] : ['-J', jump.join(',')]),
  ];
}

function unlessNone(value: string | undefined): string | undefined {
  return value?.toLowerCase() === 'none' ? undefined : value;
}
