import type {Party} from './clients-reading.ts';

/**
 * What became of a login with the address of the application. `standby` and `read-only`: it succeeded, and the session may not write. `refused`:
 * a server said no. `closed`: nothing listens there. `unreached`: no answer at all. `untried`: the address is missing or cannot be read.
 */
export type LoginAttempt = {
  result: 'writable' | 'read-only' | 'standby' | 'refused' | 'closed' | 'unreached' | 'untried';
  /** Whom pgaf logged in as; absent where it did not try. */
  party?: Party;
  /** What the server or the network answered, or the server that it reached. Never the password. */
  text: string;
};

/** The commits of `:probe` have failed on this node since that time of this machine's clock. */
export type ProbeFailure = {node: string; since: number; text: string};
