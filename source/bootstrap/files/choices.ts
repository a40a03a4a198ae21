/** What a bootstrap does only with an option, because it deletes something or changes running containers. */
export type BootstrapChoices = {
  /** Recreate running containers where that is needed. */
  rolling: boolean;
  /** A node that has lost its data. The monitor forgets it, and it joins again. */
  replace: string | undefined;
  /** Create a new monitor, and register the running nodes with it. */
  rebuildMonitor: boolean;
  /** Change the passwords, or continue a change that was interrupted. */
  rotatePasswords: boolean;
  /** Turn TLS on, or make it stricter. */
  ssl: boolean;
  /** Registered containers get the addresses in the configuration. */
  changeAddresses: boolean;
  /** A new cluster gets the data of this backup. */
  restore?: string | undefined;
  /** The users of applications keep the passwords that they have in that backup. */
  keepPassword?: boolean;
  /** Applications that the configuration does not describe any more lose their lines in pg_hba.conf. */
  removeAccess?: boolean;
};

export const noChoices: BootstrapChoices = {
  rolling: false,
  replace: undefined,
  rebuildMonitor: false,
  rotatePasswords: false,
  ssl: false,
  changeAddresses: false,
};

/** The options that were given, as they are typed. */
export function givenOptions({
  replace,
  rolling,
  rebuildMonitor,
  rotatePasswords,
  ssl,
  changeAddresses,
  restore,
  keepPassword,
  removeAccess,
}: BootstrapChoices): readonly string[] {
  const flags = {
    rolling,
    'rebuild-monitor': rebuildMonitor,
    'rotate-passwords': rotatePasswords,
    ssl,
    'change-addresses': changeAddresses,
    'keep-password': keepPassword,
    'remove-access': removeAccess,
  };
  const given = Object.entries(flags).flatMap(([name, isGiven]) => (isGiven ? [name] : []));
  const named = {replace, restore};
  const values = Object.entries(named).flatMap(([name, value]) => (value === undefined ? [] : [`${name} ${value}`]));
  return [...values, ...given];
}
