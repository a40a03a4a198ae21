import {duration} from '../../../text/duration.ts';
import {size} from '../../../text/size.ts';
import {formatLoggedMessage, type NodeClients, recentMessages} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {containerWord, formatPostgresLog} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix, fixCommand, pgafCommand} from '../../fixes/fix.ts';
import type {ContainerMemory} from '../../readings/containers/container-checks.ts';
import {latest} from '../../sample.ts';

/** How long the finding stays after a crash, because a server that has crashed often crashes again. */
const reportedForSeconds = 600;
/** If a container's peak memory stayed below this fraction of its limit, the limit was raised after the kernel killed the process. */
const nearLimit = 0.9;

/** Reports a killed PostgreSQL process. PostgreSQL then ends every session and recovers within seconds, so the monitor notices nothing. */
export function crashFindings(served: NodeClients, now: number): readonly RuleFinding[] {
  const {node} = served;
  const crashes = recentMessages(served, 'crash', reportedForSeconds);
  const [last] = crashes;
  const {containerMemory: own, memory} = latest(node.host?.nodeDisk)?.value ?? {};
  const killed = crashes.find(({text}) => /signal 9\b/.test(text));
  const ago = killed?.agoSeconds ?? (own?.killedAt === undefined ? undefined : (now - own.killedAt) / 1000);
  const evidence =
    last === undefined ? [] : [formatLoggedMessage(served, last), 'PostgreSQL has ended every session and recovered'];
  if (own !== undefined && own.killed > 0 && ago !== undefined && ago <= reportedForSeconds) {
    const isReached = (own.peakBytes ?? own.limitBytes) >= own.limitBytes * nearLimit;
    return [
      {
        code: 'out-of-memory',
        node: node.name,
        severity: isReached ? 'warning' : 'info',
        title: isReached
          ? `the container of ${node.name} ran into its memory limit of ${size(own.limitBytes)}: the kernel killed a process ${duration(ago)} ago`
          : `the kernel killed a process of ${node.name} for lack of memory ${duration(ago)} ago`,
        evidence: [
          ...evidence,
          `processes that the kernel has killed in this container: ${own.killed}; its limit is ${size(own.limitBytes)} now`,
        ],
        remedy: isReached ? raise(served, own, memory?.availableBytes ?? 0) : findStatement(node.name),
      },
    ];
  }
  if (last === undefined) return [];
  // Each crash ends every session, so a series of them keeps the application from writing.
  const isLoop = last.agoSeconds <= 10 && crashes.filter(({agoSeconds}) => agoSeconds <= 60).length >= 3;
  return [
    {
      code: 'crashed',
      node: node.name,
      ...(isLoop ? obstructs('writes', 'partial') : {severity: crashes.length > 1 ? 'warning' : 'info'}),
      title: `PostgreSQL of ${node.name} crashed ${crashes.length > 1 ? `${crashes.length} times, last ` : ''}${duration(last.agoSeconds)} ago`,
      evidence,
      remedy: findStatement(node.name),
    },
  ];
}

function findStatement(name: string): string {
  return `The log names the statement that ran: ${formatPostgresLog({name})}. Keep the application from sending it`;
}

const megabyte = 1024 ** 2;

/** A fix that raises the container's memory limit by half of the machine's available memory. The other half stays for other programs. */
function raise({node}: NodeClients, {limitBytes}: ContainerMemory, availableBytes: number): Fix {
  if (availableBytes < limitBytes) return `Its machine has little memory to spare. ${findStatement(node.name)}`;
  const limit = `${Math.floor((limitBytes + availableBytes / 2) / (128 * megabyte)) * 128}m`;
  const update = fixCommand(
    node.host?.name,
    `docker update --memory ${limit} --memory-swap ${limit} ${containerWord(node)}`,
  );
  return advice`Raise the limit, ${asConditional(update)}. Write it into the Compose file too. The log names the statement that needed the memory: ${pgafCommand('logs', node.name)}`;
}
