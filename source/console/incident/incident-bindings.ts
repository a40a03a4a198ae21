import type {Binding} from '../keys/binding.ts';

/** The keys for incidents: they show findings and past events, and start remedies. */
export const incidentBindings: readonly Binding[] = [
  {
    id: 'findings',
    keys: ['tab'],
    title: 'go from the nodes to the findings, and back',
    short: 'findings',
    screens: ['cluster'],
    group: 'look',
  },
  {
    id: 'remedy',
    keys: ['!'],
    title: 'start the action that the selected finding names, or the first finding with one; a dialog asks first',
    short: 'start its action',
    screens: ['cluster', 'node', 'finding', 'triage', 'page'],
    group: 'look',
  },
  {
    id: 'logs',
    keys: ['l'],
    title: 'show the logs of the node; on a finding: all logs since it began',
    short: 'logs',
    screens: ['cluster', 'node', 'finding'],
    group: 'look',
  },
  {
    id: 'events',
    keys: ['e'],
    title: 'show what has happened, from the monitor, Docker, all logs and the audit log',
    short: 'events',
    screens: ['cluster', 'node', 'finding', 'triage'],
    group: 'look',
  },
  {
    id: 'single-events',
    keys: ['v'],
    title: "show only the monitor's own events, or everything again",
    short: 'monitor/all',
    screens: ['events'],
    group: 'look',
  },
  {
    id: 'triage',
    keys: ['t'],
    title: 'show an incident on one page: what is wrong, what to do, what has happened',
    short: 'triage',
    screens: ['cluster', 'node'],
    group: 'look',
  },
];
