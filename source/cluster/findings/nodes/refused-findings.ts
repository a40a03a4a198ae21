import {duration} from '../../../text/duration.ts';
import {singleQuoteWord} from '../../../text/quoting.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import type {RuleFinding} from '../../assessment.ts';
import {execCommand} from '../../fixes/exec-command.ts';
import {advice, type Fix, fixCommand, pgafCommand} from '../../fixes/fix.ts';
import {refusalFix} from '../../fixes/resource-fixes.ts';
import {current} from '../../sample.ts';
import type {MonitorNode} from '../../servers/monitor-reading.ts';
import type {Snapshot} from '../../snapshot.ts';

type RefusalFinding = Omit<RuleFinding, 'node'>;

/** Reports a node that fails the monitor's health check although it reports no fault (R26), or that is registered with an old address (R46). */
export function refusedFinding(node: NodeEvidence, row: MonitorNode, {snapshot, now}: Evidence): RefusalFinding {
  const refusal = snapshot.refusals?.find(({nodeId}) => nodeId === row.id);
  const address = `${row.host}:${row.port}`;
  const evidence =
    refusal === undefined
      ? []
      : [`the monitor connects to ${address}, ${duration((now - refusal.at) / 1000)} ago: ${refusal.text}`];
  const title = `the monitor cannot connect to PostgreSQL on ${node.name}; it neither replaces nor promotes this node`;
  if (refusal !== undefined && isElsewhere(node, row) && /timeout|timed out|No route|unreachable/i.test(refusal.text)) {
    return {
      code: 'R46',
      severity: 'warning',
      title: `the monitor looks for ${node.name} at ${row.host}, and pgaf reaches its host at ${node.host?.address}`,
      evidence,
      remedy: advice`If the host has a new address, write it into the configuration, then: ${pgafCommand('apply', '--change-addresses')}. If not, repair the network between the monitor and the node`,
    };
  }
  return {code: 'R26', severity: 'warning', title, evidence, remedy: fixFor(refusal?.text, node, row, snapshot)};
}

function fixFor(text: string | undefined, node: NodeEvidence, {host, port}: MonitorNode, snapshot: Snapshot): Fix {
  if (text === undefined) {
    const target = `host=${host} port=${port} user=pgautofailover_monitor dbname=postgres`;
    return advice`See why, ${inMonitor(snapshot, `psql ${singleQuoteWord(target)} -c 'select 1'`)}`;
  }
  if (/pg_hba\.conf|authentication failed/.test(text)) return letIn(node, /host "([\da-f:.]+)"/i.exec(text)?.[1]);
  if (/too many clients|remaining connection slots/.test(text)) {
    return `Restart the application that uses all connections of ${node.name}. :explain connections shows how to find it`;
  }
  if (/Connection refused/.test(text))
    return `Its machine refuses connections to ${host}:${port}. Check listen_addresses, the port that the container publishes, and the firewall`;
  if (!/timeout|timed out|No route|unreachable|translate host name/i.test(text)) return refusalFix(text, node);
  return `Repair the connection from the monitor to ${host}:${port}: the network, the firewall, or the port that the container publishes`;
}

function inMonitor({hosts}: Snapshot, line: string): Fix {
  const host = hosts.find(({monitor}) => monitor !== undefined);
  const name = host?.monitor?.container;
  if (host === undefined || name === undefined) return `in the monitor's container: ${line}`;
  const container = current(host.containers)?.find(each => each.name === name);
  return [fixCommand(host.name, `${execCommand({name, containerName: name, container})} ${line}`)];
}

/** Advises a line for the health check at the top of pg_hba.conf. The first match wins, so an earlier line could still refuse the monitor. */
function letIn(node: NodeEvidence, from: string | undefined): Fix {
  const address = from === undefined ? 'samenet' : `${from}/${from.includes(':') ? 128 : 32}`;
  const line = `host postgres pgautofailover_monitor ${address} trust`;
  const edit = `sed -i "1i ${line}" "$PGDATA"/pg_hba.conf && pg_autoctl reload`;
  return [fixCommand(node.host?.name, `${execCommand(node)} sh -c '${edit}'`)];
}

/** Whether the configuration and the monitor have different IP addresses for a node. Host names are not compared, as they may be aliases. */
function isElsewhere({host}: NodeEvidence, row: MonitorNode): boolean {
  const isAddress = (text: string | undefined) => /^[\d.]+$|:.*:/.test(text ?? '');
  return isAddress(host?.address) && isAddress(row.host) && host?.address !== row.host;
}
