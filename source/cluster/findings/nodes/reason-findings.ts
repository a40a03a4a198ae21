import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {reasonIn, somePrimary} from '../../analysis/nodes/log-reasons.ts';
import {restartLoop} from '../../analysis/nodes/restart-loop.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import type {RuleFinding} from '../../assessment.ts';
import {errorsOf} from '../../causes/node-errors.ts';
import {startFailureAmong} from '../../causes/start-failure.ts';
import type {FindingCode} from '../../codes/finding-code.ts';
import {containerWord} from '../../fixes/exec-command.ts';
import type {Fix} from '../../fixes/fix.ts';
import {advice, asConditional, fixAction, inspectionCommand} from '../../fixes/fix.ts';
import {askAdministrator} from '../../fixes/resource-fixes.ts';
import {current} from '../../sample.ts';
import {disableLine, formatFilePosition} from '../../setup/flaw.ts';
import {serverOf} from '../../setup/flaws.ts';
import {reportLine} from '../../verdict/node-facts.ts';
import {stoppedFix} from '../hosts/container-findings.ts';

/** No setting makes a server with these errors start. */
const ofDamagedWal =
  /according to history file|could not locate (?:a valid|required) checkpoint|WAL contains references to invalid pages/;

/** Reports why a node does not start or follow, by the state of its volume, or else by its log. */
export function reasonFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  return evidence.nodes.flatMap((node): readonly RuleFinding[] => {
    if (node.copyError !== undefined) return [failedCopy(node, node.copyError)];
    const situation = situations.find(({group}) => group.nodes.some(({name}) => name === node.name));
    const primary = situation?.group.primary?.name;
    const failure = {kind: 'start-failure', severity: primary === node.name ? 'critical' : 'warning'} as const;
    if (hasEmptyVolume(node)) return [{...failure, ...emptyVolume(node)}];
    const errors = errorsOf(evidence, node);
    if (errors === undefined) return [];
    const isDown = node.problem?.kind === 'postgres-down' || node.problem?.kind === 'container-not-running';
    const [fatal, ...more] = isDown ? startFailureAmong(errors.lines) : [];
    // Errors that were logged before the fatal one are not why the server is down.
    const known = reasonIn(fatal === undefined ? errors.lines : errors.lines.slice(-1), primary === node.name);
    if (known !== undefined) {
      const {reason, found, line} = known;
      return [
        {
          code: reason.code,
          node: node.name,
          // The error may be one that was repaired since.
          ...(fatal === undefined ? {kind: 'logged-reason', severity: 'warning', isGuess: true} : failure),
          title: reason.title(node.name, found),
          evidence: [`${errors.source}: ${line}`],
          remedy: reason.remedy(node, primary ?? somePrimary, found, evidence),
        },
      ];
    }
    if (fatal === undefined) return [];
    const isDamaged = primary !== undefined && primary !== node.name && ofDamagedWal.test(fatal);
    return [
      {
        code: failureCode(evidence, node),
        node: node.name,
        ...failure,
        title: `PostgreSQL of ${node.name} does not start: ${fatal.replace(/^\w+: /, '')}`,
        evidence: [`${errors.source}: ${fatal}`, ...more, ...reportLine(node)],
        remedy: isDamaged
          ? advice`Its WAL is damaged or incomplete. Copy the data of ${primary} again: ${fixAction('reclone', node.name)}`
          : advice`${correction(node, [fatal, ...more])}. ${afterCorrection(evidence, node, situation)}`,
      },
    ];
  });
}

/** Whether a registered node has neither PGDATA nor the state of pg_autoctl. One that is being copied has that state. */
function hasEmptyVolume({host, row, identified, postgres, container}: NodeEvidence): boolean {
  const identity = current(host?.identity);
  if (identity === undefined || container === undefined || postgres !== undefined || !identified) return false;
  const isEmpty = identity.nodeId === undefined && identity.systemIdentifier === undefined;
  return isEmpty && row !== undefined && row.assignedState !== 'dropped';
}

function emptyVolume(node: NodeEvidence): Omit<RuleFinding, 'severity'> {
  const {name, host} = node;
  const mounts = `docker inspect -f '{{range .Mounts}}{{println .Source}}{{end}}' ${containerWord(node)}`;
  const [restart, reclone] = [fixAction('container-restart', name), fixAction('reclone', name)];
  return {
    code: 'R31',
    node: name,
    title: `the data of ${name} is not there: its volume is empty`,
    evidence: [`${containerWord(node)} on ${host?.name} has no PGDATA and no state of pg_autoctl`, ...reportLine(node)],
    remedy: advice`If its disk is not mounted, mount it, then: ${asConditional(restart)}. See which volume the container uses, ${inspectionCommand(host?.name, mounts)}. Only if the data is gone for good: ${asConditional(reclone)}`,
  };
}

function failedCopy(node: NodeEvidence, error: string): RuleFinding {
  const {name} = node;
  return {
    code: 'R23',
    kind: 'failed-copy',
    node: name,
    severity: 'warning',
    title: `pg_basebackup has failed on ${name}, and starts again: ${error}`,
    evidence: [`log of ${containerWord(node)}: ${error}`, ...reportLine(node)],
    remedy: askAdministrator(node),
  };
}

/** PostgreSQL logs the file and the line that it refuses. Somebody may have edited the file since. */
function correction(node: NodeEvidence, logged: readonly string[]): Fix {
  const server = serverOf(node);
  const entry = logged.find(each => /\bline \d+ of configuration file "|\bin file ".*" line \d+/.test(each)) ?? '';
  const [file, line] = [/file "([^"]+\.conf)"/.exec(entry)?.[1], Number(/\bline (\d+)/.exec(entry)?.[1])];
  const where = `in the container ${containerWord(node)} on ${node.host?.name ?? 'its host'}, or in its volume`;
  if (file === undefined) return askAdministrator(node);
  const correct = `Correct ${formatFilePosition({file, line})}`;
  return server === undefined
    ? `${correct}, ${where}`
    : advice`${correct}. If it is not needed, disable it, ${asConditional(disableLine(server, {file, line}))}`;
}

function failureCode(evidence: Evidence, {container}: NodeEvidence): FindingCode {
  if (restartLoop(evidence, container, false) !== undefined) return 'R12';
  return container?.state === 'exited' ? 'R37' : 'postgres-down';
}

function afterCorrection(evidence: Evidence, node: NodeEvidence, situation: GroupSituation | undefined): Fix {
  const {host, container} = node;
  if (host === undefined || container?.state !== 'exited') return 'pg_autoctl then starts PostgreSQL automatically';
  return advice`Then: ${asConditional(stoppedFix(evidence, host, {...node, container}, situation))}`;
}
