/** `pgaf connect --tunnel` connects from these ports, so that the server tells it from other clients at 127.0.0.1. Linux assigns ports up to 60999. */
export const tunnelSourcePorts = {first: 61_000, last: 61_999} as const;
