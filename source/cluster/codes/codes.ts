import {alertCodes} from '../findings/alert-findings.ts';
import {attemptCodes} from '../findings/application/attempt-findings.ts';
import {certificateCodes} from '../findings/application/certificate-findings.ts';
import {connectCodes} from '../findings/application/connect-findings.ts';
import {connectionCodes} from '../findings/application/connection-findings.ts';
import {crashCodes} from '../findings/application/crash-findings.ts';
import {errorCodes} from '../findings/application/error-findings.ts';
import {lockCodes} from '../findings/application/lock-findings.ts';
import {loginCodes} from '../findings/application/login-findings.ts';
import {policyCodes} from '../findings/application/policy-findings.ts';
import {readOnlyCodes} from '../findings/application/read-only-findings.ts';
import {sequenceCodes} from '../findings/application/sequence-findings.ts';
import {slowWriteCodes} from '../findings/application/slow-write-findings.ts';
import {slowdownCodes} from '../findings/application/slowdown-findings.ts';
import {trafficCodes} from '../findings/application/traffic-findings.ts';
import {wraparoundCodes} from '../findings/application/wraparound-findings.ts';
import {backupCodes} from '../findings/backup-findings.ts';
import {damageCodes} from '../findings/damage-findings.ts';
import {absenceCodes} from '../findings/hosts/absence-findings.ts';
import {clockCodes} from '../findings/hosts/clock-findings.ts';
import {containerCodes} from '../findings/hosts/container-findings.ts';
import {diskCodes} from '../findings/hosts/disk-findings.ts';
import {hostCodes} from '../findings/hosts/host-findings.ts';
import {limitCodes} from '../findings/hosts/limit-findings.ts';
import {networkCodes} from '../findings/hosts/network-findings.ts';
import {readOnlyDiskCodes} from '../findings/hosts/read-only-disk-findings.ts';
import {routeCodes} from '../findings/hosts/route-findings.ts';
import {silentMachineCodes} from '../findings/hosts/silent-machine-findings.ts';
import {slowHostCodes} from '../findings/hosts/slow-host-findings.ts';
import {unreachableCodes} from '../findings/hosts/unreachable-findings.ts';
import {latentRiskCodes} from '../findings/latent-risk-findings.ts';
import {electionCodes} from '../findings/monitor/election-codes.ts';
import {guardCodes} from '../findings/monitor/guard-findings.ts';
import {monitorDownCodes} from '../findings/monitor/monitor-down-findings.ts';
import {monitorCodes} from '../findings/monitor/monitor-findings.ts';
import {noReportCodes} from '../findings/monitor/no-report-findings.ts';
import {identityCodes} from '../findings/nodes/identity-findings.ts';
import {nodeCodes} from '../findings/nodes/node-codes.ts';
import {reasonCodes} from '../findings/nodes/reason-findings.ts';
import {refusedCodes} from '../findings/nodes/refused-findings.ts';
import {serverCodes} from '../findings/nodes/server-findings.ts';
import {silentPostgresCodes} from '../findings/nodes/silent-postgres-findings.ts';
import {recentTroubleCodes} from '../findings/recent-trouble-findings.ts';
import {commitCodes} from '../findings/replication/commit-findings.ts';
import {commitLossCodes} from '../findings/replication/commit-loss-findings.ts';
import {lagCodes} from '../findings/replication/lag-findings.ts';
import {leftBehindCodes} from '../findings/replication/left-behind-findings.ts';
import {replicationCodes} from '../findings/replication/replication-findings.ts';
import {slotCodes} from '../findings/replication/slot-findings.ts';
import {splitCodes} from '../findings/replication/split-findings.ts';
import {openRouterCodes} from '../findings/routers/open-router-findings.ts';
import {poolCodes} from '../findings/routers/pool-findings.ts';
import {routerClientCodes} from '../findings/routers/router-client-findings.ts';
import {routerCodes} from '../findings/routers/router-findings.ts';
import {settingsCodes} from '../findings/settings-findings.ts';
import {flawCodes} from '../findings/setup/flaw-findings.ts';
import {libraryCodes} from '../findings/setup/library-findings.ts';
import {setupCodes} from '../findings/setup/setup-findings.ts';
import {timelineCodes} from '../findings/setup/timeline-findings.ts';
import {timeoutCodes} from '../findings/setup/timeout-findings.ts';
import {unexplainedCodes} from '../findings/unexplained-findings.ts';
import {upgradeCodes} from '../findings/upgrade-findings.ts';
import {versionCodes} from '../findings/version-findings.ts';
import {watcherCodes} from '../findings/watcher-findings.ts';
import {workCodes} from '../findings/work-findings.ts';
import {checkCodes} from './check-codes.ts';
import type {ExplainedCode} from './explained-code.ts';
import type {FindingCode} from './finding-code.ts';
import {topics} from './topics.ts';

/** The codes of all files of rules. */
const ofRules = [
  ...alertCodes,
  ...attemptCodes,
  ...certificateCodes,
  ...connectionCodes,
  ...crashCodes,
  ...errorCodes,
  ...slowWriteCodes,
  ...slowdownCodes,
  ...trafficCodes,
  ...connectCodes,
  ...leftBehindCodes,
  ...policyCodes,
  ...libraryCodes,
  ...limitCodes,
  ...lockCodes,
  ...loginCodes,
  ...readOnlyCodes,
  ...sequenceCodes,
  ...wraparoundCodes,
  ...backupCodes,
  ...damageCodes,
  ...clockCodes,
  ...commitCodes,
  ...containerCodes,
  ...diskCodes,
  ...readOnlyDiskCodes,
  ...electionCodes,
  ...guardCodes,
  ...silentMachineCodes,
  ...absenceCodes,
  ...hostCodes,
  ...identityCodes,
  ...lagCodes,
  ...commitLossCodes,
  ...slowHostCodes,
  ...monitorDownCodes,
  ...monitorCodes,
  ...noReportCodes,
  ...nodeCodes,
  ...openRouterCodes,
  ...recentTroubleCodes,
  ...unreachableCodes,
  ...reasonCodes,
  ...refusedCodes,
  ...splitCodes,
  ...replicationCodes,
  ...routerCodes,
  ...routerClientCodes,
  ...routeCodes,
  ...networkCodes,
  ...poolCodes,
  ...serverCodes,
  ...settingsCodes,
  ...flawCodes,
  ...setupCodes,
  ...timelineCodes,
  ...timeoutCodes,
  ...silentPostgresCodes,
  ...slotCodes,
  ...latentRiskCodes,
  ...versionCodes,
  ...unexplainedCodes,
  ...upgradeCodes,
  ...workCodes,
  ...watcherCodes,
];

export const findingCodes: readonly FindingCode[] = ofRules.map(({code}) => code);

/** Every code that can appear on a screen or in JSON, by topic. `docs/findings.md`, `pgaf explain` and `:explain` are built from this list. */
export const codeTopics: ReadonlyArray<{title: string; codes: readonly ExplainedCode[]}> = Object.entries(topics).map(
  ([name, title]) => ({
    title,
    codes: [...ofRules, ...checkCodes]
      .filter(({topic}) => topic === name)
      .toSorted((one, other) => (one.code < other.code ? -1 : 1)),
  }),
);

export const explainedCodes: readonly ExplainedCode[] = codeTopics.flatMap(({codes}) => codes);

/** Finds the finding code that the user typed, ignoring case. `r5` means R05. */
export function codeNamed(typed: string): ExplainedCode | undefined {
  const word = typed.trim().toLowerCase();
  const number = /^r?(\d{1,2})$/.exec(word)?.[1];
  const wanted = number === undefined ? word : `r${number.padStart(2, '0')}`;
  return explainedCodes.find(({code}) => code.toLowerCase() === wanted);
}
