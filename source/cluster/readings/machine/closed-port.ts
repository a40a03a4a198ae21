/** A port of a VM. `host` is the name of the VM in the configuration, and `address` is where the other VMs connect to it. */
export type VmPort = {host: string; address: string; port: number};

/** A port that its own VM reaches, and the VM `from` does not. */
export type ClosedPort = VmPort & {from: string; fromAddress: string};
