/** The parameters and help texts of the `:` commands on the log screen. The prompt and the help screen both use them. */
export const logCommandHelp = {
  at: {
    parameters: 'TIME...',
    help: 'go to a time: 03:12, 01-15 03:12, or 15m for 15 minutes ago',
  },
  since: {
    parameters: 'TIME...',
    help: 'read older lines, from this time on: 03:12, 01-15 03:12, or 2h for 2 hours ago',
  },
  clocks: {
    parameters: 'on|off',
    help: 'on: correct the times of hosts whose clock differs; off: show them as they were written',
  },
  save: {
    parameters: '[all] FILE',
    help: 'save all shown lines to a new file; all: also the hidden lines',
  },
} as const;
