import type {ActionKind, Situation} from '../actions/action.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {AdapterClock} from '../scheduling/back-off.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import type {Collector} from '../watch/collector.ts';
import type {Binding} from './keys/binding.ts';
import type {Navigation} from './keys/navigation.ts';
import type {LogPiece} from './log/log-texts.ts';
import type {ConsoleEnvironment} from './running-console.ts';
import type {StateUpdates} from './state/state-changes.ts';
import type {ConsoleState, ConsoleStore} from './store.ts';

/** What all parts of a running console share: the cluster, the state, the way through the screens, and the program around it. */
export type ConsoleContext = Navigation &
  StateUpdates<ConsoleState> & {
    cluster: ClusterConfiguration;
    environment: ConsoleEnvironment;
    collector: Collector;
    store: ConsoleStore;
    kinds: readonly ActionKind[];
    /** pgaf's own keys; those of the state are the ones that the person has chosen. */
    usualBindings: readonly Binding[];
    /** The node that the keys are about. */
    selected(): string | undefined;
    /** What actions see of the cluster. */
    situation(): Situation;
    /** Reads the sessions of a host's node, and keeps them at least until `use` has returned. */
    readSessions(host: string | undefined, use: () => void): Promise<void>;
    /** Judges what is known now. */
    observe(urgent: boolean): void;
    host(name: string): HostConnection | undefined;
    /** The argv that stands for `docker`, by host. */
    docker: ReadonlyMap<string, readonly string[]>;
    clock: AdapterClock;
    now(): number;
    /** Puts a text into the clipboard of the person's terminal. */
    copy(text: string): void;
    /** Shows a text in the person's own pager. */
    page(pieces: Iterable<LogPiece>): void;
    /** Whether a person sees this console. What SSH asks while nobody does stays unanswered, and is asked again when somebody comes. */
    setAttended(isThere: boolean): void;
    /** Ends the watching; the collector is closed apart. */
    stop(): void;
  };
