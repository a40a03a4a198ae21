import type {MonitorReading} from '../../cluster/snapshot.ts';
import type {OwnDocker} from '../../docker/own-docker.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {BootstrapStep} from '../plan/step.ts';
import type {TransferProgress} from './base-backups.ts';

/** The outside dependencies for applying a bootstrap plan. */
export type ApplyAdapters = {
  host(name: string): HostConnection | undefined;
  /** The argv that stands for docker on a host. */
  docker(host: string): readonly string[];
  /** What the monitor says now; undefined while it does not answer. */
  monitor(): MonitorReading | undefined;
  /** Calls the listener whenever the monitor's reading may have changed. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void;
  /** Prints a line when a step begins, waits, makes progress or ends. */
  say(line: string, progress?: TransferProgress | Pick<TransferProgress, 'what'>): void;
  /** Records that a step has begun or ended. */
  note(step: BootstrapStep, state: 'running' | 'succeeded' | 'failed'): void;
  /** A monotonic clock, in milliseconds. */
  now(): number;
  /** Returns this number of random bytes. */
  random(bytes: number): Buffer;
  /** The Docker of the machine that pgaf runs on. */
  ownDocker: Pick<OwnDocker, 'save'>;
  signal: AbortSignal;
};

/** The remedy for a bootstrap that has stopped halfway. The console replaces this text with the key that continues. */
export const resumes = 'run the same command again to continue';
