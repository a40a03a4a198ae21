import {fewNames, sentence} from '../../text/words.ts';
import type {Evidence, NodeEvidence} from '../analysis/evidence.ts';
import {formatProbe, networkFaultOf, networkFix} from '../analysis/hosts/failed-probes.ts';
import {reasonIn} from '../analysis/nodes/log-reasons.ts';
import {ofWalReceiver} from '../application/logged-error.ts';
import type {FindingCode} from '../codes/finding-code.ts';
import type {Fix} from '../fixes/fix.ts';
import {refusalFix} from '../fixes/resource-fixes.ts';
import {errorsOf} from './node-errors.ts';

/** The reason why running standbys receive no WAL from a running primary. `cause` is set if pgaf recognizes the error. */
type NoStream = {cause?: {code: FindingCode; title: string}; evidence: readonly string[]; remedy: Fix};

const unanswered = /timeout|timed out|No route to host|unreachable/i;
/** Errors that mean that an old connection ended or the primary was not up yet. They do not explain why there is no new connection. */
const passing = /server closed the connection|closed unexpectedly|administrator command|the database system is/;

/** Looks at the probes and in the logs of the standbys for the reason why they do not stream. Without an error there, the result names no cause. */
export function whyNoStream(evidence: Evidence, primary: string, standbys: readonly NodeEvidence[]): NoStream {
  const names = fewNames(standbys.map(({name}) => name));
  const network = `the network between ${primary} and ${names}`;
  const server = evidence.nodes.find(({name}) => name === primary);
  const probed = standbys.flatMap(standby => networkFaultOf(evidence, standby) ?? [])[0];
  if (probed !== undefined) return {evidence: [formatProbe(probed)], remedy: sentence(networkFix(probed))};
  for (const standby of standbys) {
    const errors = errorsOf(evidence, standby);
    const line = errors?.lines.findLast(each => ofWalReceiver.test(each));
    if (errors === undefined || line === undefined || passing.test(line)) continue;
    const quote = [`${errors.source}: ${line}`];
    const known = reasonIn([line], false);
    if (known !== undefined) {
      const {reason, found} = known;
      const cause = {code: reason.code, title: reason.title(standby.name, found)};
      return {cause, evidence: quote, remedy: reason.remedy(standby, primary, found, evidence)};
    }
    if (unanswered.test(line)) return {evidence: quote, remedy: `Repair ${network}`};
    const fix = /Connection refused/.test(line)
      ? `The machine of ${primary} answers, and refuses the connection. Check listen_addresses, the port that its container publishes, and its firewall`
      : refusalFix(line, server);
    return {evidence: quote, remedy: fix};
  }
  return {
    evidence: [],
    remedy: `Check ${network}. If it is cut, repair the network`,
  };
}
