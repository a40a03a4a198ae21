import {typedWord} from '../../../text/quoting.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import {refusesSessions} from '../../analysis/replication/writable.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {formatObject, hasOtherOwner, objectInspectionOf} from '../../causes/named-object.ts';
import {containerWord} from '../../fixes/exec-command.ts';
import {advice, asConditional, fixAction, fixCommand} from '../../fixes/fix.ts';
import {canTakeWrites} from '../../replication-state.ts';
import {experienceOf} from '../../verdict/experience.ts';
import {firstHarmful} from '../../verdict/harm.ts';

/** Reports a file that a server may not open, if the look at it shows another owner. */
export function ownerFindings(evidence: Evidence, situations: readonly GroupSituation[]): readonly RuleFinding[] {
  return evidence.nodes.flatMap((node): readonly RuleFinding[] => {
    const {name, host, container, row} = node;
    const look = objectInspectionOf(host);
    if (!hasOtherOwner(look) || container === undefined) return [];
    const path = look.name.startsWith('/') ? look.name : `${container.making?.dataDirectory}/`;
    const volume = container.mounts?.find(mount => `${path}/`.startsWith(`${mount}/`));
    const inContainer = `docker run --rm -u 0 --volumes-from ${containerWord(node)} --entrypoint chown ${typedWord(container.image)}`;
    const chown = `${inContainer} -hR --from=${look.owner} ${look.user} ${typedWord(volume ?? '')}`;
    // Another mount may be shared with other programs.
    const isOwn = `${container.making?.dataDirectory}/`.startsWith(`${volume}/`);
    const start =
      container.state === 'exited' ? advice`. Then: ${asConditional(fixAction('container-start', name))}` : '';
    return [
      {
        code: 'server-error',
        kind: 'wrong-owner',
        node: name,
        ...(row !== undefined && canTakeWrites(row.assignedState)
          ? obstacleOf(evidence, situations, node)
          : {severity: 'warning'}),
        title: `permission denied on ${name}: its files belong to the user ${look.owner}, not ${look.user}`,
        evidence: [formatObject(look)],
        remedy: isOwn
          ? advice`Change the owner back, ${fixCommand(host?.name, chown)}${start}`
          : `Let the user ${look.user} read ${look.name}`,
      },
    ];
  });
}

/** A primary that refuses new sessions may still serve the open ones. */
function obstacleOf(
  evidence: Evidence,
  situations: readonly GroupSituation[],
  primary: NodeEvidence,
): Pick<RuleFinding, 'severity' | 'obstacle'> {
  const partial = obstructs('sessions', 'partial');
  const group = situations.find(each => each.group.nodes.some(({name}) => name === primary.name))?.group;
  if (group === undefined || primary.postgres !== undefined || !refusesSessions(primary)) return partial;
  const closed = obstructs('sessions', 'closed', {countsIf: 'missed', assumed: 'all'});
  return firstHarmful([closed], experienceOf(evidence, group)) ?? partial;
}
