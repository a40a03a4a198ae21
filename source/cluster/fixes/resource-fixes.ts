import {size} from '../../text/size.ts';
import type {NodeEvidence} from '../analysis/evidence.ts';
import {type ServerFault, serverFaultOf} from '../application/logged-error.ts';
import {isCreatedByPgaf} from '../readings/containers/start-script-revision.ts';
import {latest} from '../sample.ts';
import {execCommand, formatPostgresLog} from './exec-command.ts';
import {advice, type Fix, fixCommand, inspectionCommand, pgafCommand} from './fix.ts';

/** The fix for a server that lacks a resource. Undefined for any other fault. */
export function resourceFix(fault: ServerFault | undefined, node: NodeEvidence): Fix | undefined {
  const host = node.host?.name;
  switch (fault) {
    case 'space':
      return advice`A statement may have filled the disk with temporary files: temp_file_limit prevents that. Otherwise see which disk is full, ${inspectionCommand(host, 'df -h')}`;
    case 'shared-memory':
      return advice`${raiseContainerLimit(node, 'shared-memory')}. Until then, the application can set max_parallel_workers_per_gather to 0`;
    case 'lock-table':
      return advice`The application's developers should lock fewer tables in one transaction. ${raiseParameter(node, 'max_locks_per_transaction')}`;
    case 'memory':
      return advice`Find the statement that needs the memory: ${formatPostgresLog(node)}. Then lower work_mem, or give the machine more memory`;
    case 'open-files':
      return raiseOpenFiles(node);
    case 'processes':
      return advice`End the sessions that nobody needs: :sessions. See whether the machine has too many processes, ${inspectionCommand(host, 'ps -eLf | wc -l')}`;
    default:
      return undefined;
  }
}

/** The fix for an error with which a server refuses a connection, and which no rule knows. */
export function refusalFix(error: string, server: NodeEvidence | undefined): Fix {
  if (server === undefined) return 'A database administrator has to find the cause';
  if (error.includes('max_wal_senders'))
    return advice`Stop a backup or another reader of WAL: :sessions. ${raiseParameter(server, 'max_wal_senders')}`;
  const fault = serverFaultOf({text: error.replace(/^.*FATAL: +/, ''), severity: 'FATAL'});
  return resourceFix(fault, server) ?? askAdministrator(server);
}

export function askAdministrator(node: NodeEvidence): Fix {
  return `A database administrator has to find the cause in the log of ${node.name}: ${formatPostgresLog(node)}`;
}

const restartsNodes = 'That restarts each node, which ends its sessions and stops writes for some seconds';

/** Doubles a limit that PostgreSQL reads only at its start. */
function raiseParameter({host, container}: NodeEvidence, name: string): Fix {
  const value = latest(host?.nodeSetup)?.value.server?.parameters[name]?.now;
  const higher = value === undefined ? 'VALUE' : 2 * Number(value);
  const steps = isCreatedByPgaf(container)
    ? advice`write \`${name}: ${higher}\` under \`bootstrap.parameters\`, then: ${pgafCommand('apply', '--rolling')}`
    : advice`run \`alter system set ${name} = ${higher}\` on every node, then: :rolling-restart`;
  return advice`To raise ${name}${value === undefined ? '' : ` from ${value}`}, ${steps}. ${restartsNodes}`;
}

/** A running process can raise its limit up to the hard one. The limit of the machine has a finding of its own. */
function raiseOpenFiles(node: NodeEvidence): Fix {
  const {soft = 0, hard = 0} = latest(node.host?.nodeDisk)?.value.openFilesLimit ?? {};
  const higher = Math.max(65_536, 2 * soft);
  const what = `To raise the limit of open files${soft === 0 ? '' : ` from ${soft}`}`;
  const lasting = `write \`ulimits: {nofile: ${higher}}\` into the Compose file, and recreate the container, which ends its sessions`;
  if (hard <= soft) return `${what}, ${lasting}. Before that, move the primary to another node`;
  const script = `for pid in $(ls /proc | grep ^[0-9]); do test ! -O /proc/$pid || prlimit --pid $pid --nofile=${Math.min(hard, higher)}:; done`;
  const raise = fixCommand(node.host?.name, `${execCommand(node)} sh -c '${script}'`);
  return advice`${what}, which interrupts nothing, ${raise}. To keep it after a restart, ${lasting}`;
}

const containerLimits = {
  memory: {what: 'its memory limit', key: 'memory', composeKey: 'mem_limit'},
  'shared-memory': {what: '/dev/shm', key: 'shmSize', composeKey: 'shm_size'},
};

/** Doubles a limit that Docker sets when it creates a container. Its value is read only while it is at least half used. */
export function raiseContainerLimit(node: NodeEvidence, resource: keyof typeof containerLimits): Fix {
  const {what, key, composeKey} = containerLimits[resource];
  const bytes = latest(node.host?.nodeDisk)?.value.limits?.find(each => each.resource === resource)?.limit;
  const higher = `${Math.max(1, Math.ceil((2 * (bytes ?? 2 ** 30)) / 2 ** 30))}g`;
  const steps = isCreatedByPgaf(node.container)
    ? advice`write \`${key}: ${higher}\` under \`bootstrap\`, then: ${pgafCommand('apply', '--rolling')}`
    : `write \`${composeKey}: ${higher}\` into each Compose file, and run \`docker compose up -d\` on one host after the other, the primary last`;
  return advice`To raise ${what}${bytes === undefined ? '' : ` from ${size(bytes)}`}, ${steps}. ${restartsNodes}`;
}
