import type {MonitorReading} from '../../cluster/snapshot.ts';
import type {OwnDocker} from '../../docker/own-docker.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {BootstrapStep} from '../plan/step.ts';
import type {TransferProgress} from './base-backups.ts';

/** What applying a plan needs of the outside. */
export type ApplyAdapters = {
  host(name: string): HostConnection | undefined;
  /** The argv that stands for docker on a host. */
  docker(host: string): readonly string[];
  /** What the monitor says now; undefined while it does not answer. */
  monitor(): MonitorReading | undefined;
  /** Calls the listener whenever that may have changed; returns the unsubscriber. */
  subscribe(listener: () => void): () => void;
  /** A step begins, waits for something, or is over; or how far it is. */
  say(line: string, progress?: TransferProgress | Pick<TransferProgress, 'what'>): void;
  /** A step has begun, or come to its end. */
  note(step: BootstrapStep, state: 'running' | 'succeeded' | 'failed'): void;
  /** Milliseconds, of a clock that nobody sets. */
  now(): number;
  /** Returns this number of random bytes. */
  random(bytes: number): Buffer;
  /** Of the machine that pgaf runs on. */
  ownDocker: Pick<OwnDocker, 'save'>;
  signal: AbortSignal;
};

/** What to do after a bootstrap has stopped on its way. The console replaces it with the key that continues. */
export const resumes = 'run the same command again to continue';
