/** A NOTIFY of the monitor: channel and exact payload (notifications.c). */
export type Notification = {kind: 'notification'; at: number; channel: 'state' | 'log'; payload: string};

/** A line in a container's Docker log. pg_autoctl logs on standard error. */
type ContainerLine = {
  kind: 'line';
  at: number;
  host: string;
  container: string;
  text: string;
};

/** One of the events that `docker events --filter type=container` prints. */
export type DockerEvent = {
  kind: 'docker';
  at: number;
  host: string;
  container: string;
  containerId: string;
  image: string;
  action: 'create' | 'start' | 'kill' | 'die' | 'stop' | 'restart' | 'destroy' | 'update';
  exitCode?: number;
};

/** The power or the network of a host changed: connections through it may have ended. */
type HostEvent = {
  kind: 'host';
  at: number;
  host: string;
  action: 'power-off' | 'power-on' | 'network' | 'freeze' | 'thaw';
};

/** The monitor's PostgreSQL has crashed and ends all its sessions. Its container keeps running. */
type MonitorCrash = {kind: 'monitor-crash'; at: number};

/** A pgaf has sent its NOTIFY after it took the lock of a formation. */
type LockAnnounced = {kind: 'lock-announced'; at: number};

/** An event in the simulated cluster. `at` is the simulated time, in milliseconds since 1970. */
export type SimulationEvent = Notification | ContainerLine | DockerEvent | HostEvent | MonitorCrash | LockAnnounced;
