import type {MonitorReading} from '../../cluster/snapshot.ts';
import type {OwnDocker} from '../../docker/own-docker.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {BootstrapStep} from '../plan/step.ts';
import type {TransferProgress} from './base-backups.ts';

/** The outside dependencies for applying a bootstrap plan. */
export type ApplyAdapters = {
  host(name: string): HostConnection | undefined;
  /** The docker command of a host, such as `['sudo', '-n', 'docker']`. */
  docker(host: string): readonly string[];
  /** The latest reading of the monitor; undefined while the monitor does not answer. */
  monitor(): MonitorReading | undefined;
  /** Calls the listener whenever the monitor's reading may have changed. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void;
  /** Prints a line when a step begins, waits, makes progress or ends. */
  say(line: string, progress?: TransferProgress | Pick<TransferProgress, 'what'>): void;
  /** Records that a step has begun or ended. */
  note(step: BootstrapStep, state: 'running' | 'succeeded' | 'failed'): void;
  /** A monotonic clock, in milliseconds. */
  now(): number;
  random(bytes: number): Buffer;
  /** The Docker of the machine that pgaf runs on. */
  ownDocker: Pick<OwnDocker, 'save'>;
  signal: AbortSignal;
};

/** The remedy for a bootstrap that has stopped halfway. The console replaces this text with the key that continues. */
export const resumes = 'run the same command again to continue';
