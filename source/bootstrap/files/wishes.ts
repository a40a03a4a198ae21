/** What a bootstrap does only when it is told to, because it takes something away or touches what runs. */
export type BootstrapWishes = {
  /** Containers that run are made anew where that is needed. */
  rolling: boolean;
  /** The node whose data is gone: its registration is forgotten, and it joins anew. */
  replace: string | undefined;
  /** The monitor is made where the configuration has it, and the nodes that run are registered with it. */
  rebuildMonitor: boolean;
  /** New passwords, or on with a change of them that was interrupted. */
  rotatePasswords: boolean;
  /** Connections are encrypted that were not, or better than they were. */
  ssl: boolean;
  /** Registered containers get the addresses in the configuration. */
  changeAddresses: boolean;
  /** A new cluster is made with the data of this backup. */
  restore?: string | undefined;
  /** The users of applications keep the passwords that they have in that backup. */
  keepPassword?: boolean;
  /** Applications that the configuration does not describe any more lose their lines in pg_hba.conf. */
  removeAccess?: boolean;
};

export const noWishes: BootstrapWishes = {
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
}: BootstrapWishes): readonly string[] {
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
