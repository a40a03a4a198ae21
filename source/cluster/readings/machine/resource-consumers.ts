/** What a machine can run short of. `disk` is its speed, and `space` its free space. `ports` are TCP connections. */
export const machineResources = ['processor', 'disk', 'space', 'memory', 'processes', 'ports'] as const;
export type MachineResource = (typeof machineResources)[number];

/** What a finding can be about. */
export type ScarceResource = MachineResource | 'connections' | 'pool';

/**
 * The processes of one name, a folder, or the address of a peer. `amount` is in cores, in bytes a second, in bytes or a count. `container` is the start
 * of the ID of the container in which the processes run.
 */
export type ResourceConsumer = {resource: MachineResource; name: string; amount: number; container?: string};
