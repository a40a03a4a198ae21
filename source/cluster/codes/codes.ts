import {applicationCodes} from './application.ts';
import {commitCodes} from './commits.ts';
import {electionCodes} from './elections.ts';
import type {ExplainedCode} from './explained-code.ts';
import {hostCodes} from './hosts.ts';
import {monitorCodes} from './monitor.ts';
import {nodeCodes} from './nodes.ts';
import {routerCodes} from './routers.ts';
import {serverCodes} from './servers.ts';
import {settingCodes} from './settings.ts';
import {setupCodes} from './setup.ts';
import {startCodes} from './starts.ts';

/** Every code that can appear on a screen or in JSON, by topic. `docs/findings.md`, `pgaf explain` and `:explain` are built from this list. */
export const codeTopics: ReadonlyArray<{title: string; codes: readonly ExplainedCode[]}> = [
  {title: 'Writes and replication', codes: commitCodes},
  {title: 'Failover and elections', codes: electionCodes},
  {title: 'The monitor', codes: monitorCodes},
  {title: 'Nodes and containers', codes: nodeCodes},
  {title: 'Nodes that do not start or connect', codes: startCodes},
  {title: 'The application', codes: [...applicationCodes, ...routerCodes]},
  {title: 'PostgreSQL and its clients', codes: serverCodes},
  {title: 'How the servers are set up', codes: setupCodes},
  {title: 'Hosts, Docker and disks', codes: hostCodes},
  {title: 'Settings and planned work', codes: settingCodes},
];

export const explainedCodes: readonly ExplainedCode[] = codeTopics.flatMap(({codes}) => codes);

/** Finds the finding code that the user typed, ignoring case. `r5` means R05. */
export function codeNamed(typed: string): ExplainedCode | undefined {
  const word = typed.trim().toLowerCase();
  const number = /^r?(\d{1,2})$/.exec(word)?.[1];
  const wanted = number === undefined ? word : `r${number.padStart(2, '0')}`;
  return explainedCodes.find(({code}) => code.toLowerCase() === wanted);
}
