import type {NodeEvidence} from '../analysis/evidence.ts';
import {containerWord} from './exec-command.ts';
import {advice, look, type Remedy} from './remedy.ts';

/** How to read the log of a node's container: the key of the console first, then the command to paste. */
export function readLog(node: NodeEvidence): Remedy {
  const command = look(node.host?.name, `docker logs --tail 100 ${containerWord(node)}`);
  return node.configured ? advice`press l on its row, or ${command}` : [command];
}
