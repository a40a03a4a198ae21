import type {LogTime} from './log-state.ts';

/** The user's display settings for log entries. */
export class LogStyle {
  time: LogTime = 'local';
  /** Whether long log lines are wrapped into several rows. */
  wrap: boolean = false;
  /** The horizontal scroll position of the messages when they are not wrapped. */
  column = 0;

  toggleWrap(): void {
    this.wrap = !this.wrap;
    this.column = 0;
  }

  shift(columns: number): void {
    this.column = this.wrap ? 0 : Math.max(0, this.column + columns);
  }

  toggleTime(): void {
    this.time = this.time === 'local' ? 'utc' : this.time === 'utc' ? 'relative' : 'local';
  }
}
