import {refusedNodes} from '../cluster/analysis/health-check.ts';
import {current, type Sample} from '../cluster/sample.ts';
import {maskPasswords} from '../cluster/secrets/mask-passwords.ts';
import type {MonitorNode, MonitorReading, Refusal} from '../cluster/snapshot.ts';
import {runInContainer} from '../docker/container-command.ts';
import {psqlArgv} from '../postgres/psql-command.ts';
import type {AdapterClock} from '../scheduling/back-off.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {monitorStatements} from './statements.ts';

const restMs = 60_000;
/** The most nodes that pgaf examines. If the monitor cannot connect to more nodes than this, the failures have a common cause. */
const mostNodes = 3;

/**
 * Finds out why the monitor cannot connect to a node that reports to it. Connects from the monitor's container as the health check does, and keeps
 * the error. Runs once a minute, and only while there is such a node.
 */
export function watchRefusals(
  monitor: {host: Pick<HostConnection, 'run'>; docker: readonly string[]; container: string; clock: AdapterClock},
  listener: (refusals: readonly Refusal[]) => void,
): {see(sample: Sample<MonitorReading>): void; close(): void} {
  const {host, docker, clock} = monitor;
  const abort = new AbortController();
  let askedAt = Number.NEGATIVE_INFINITY;
  let known: readonly Refusal[] = [];
  const report = (refusals: readonly Refusal[]) => {
    if (refusals.length === 0 && known.length === 0) return;
    known = refusals;
    listener(refusals);
  };

  const ask = async (node: MonitorNode): Promise<readonly Refusal[]> => {
    const outcome = await runInContainer({host, docker, container: monitor.container}, healthCheck(node), {
      signal: abort.signal,
    });
    if (!outcome.ok || outcome.value.exitCode === 0) return [];
    const text = outcome.value.stderr.replaceAll(/\s+/g, ' ').replace(/^psql: error: /, '');
    return text.trim() === ''
      ? []
      : [{nodeId: node.id, at: clock.now(), text: maskPasswords(text.trim()).slice(0, 500)}];
  };

  return {
    see(sample) {
      const reading = current(sample);
      if (reading === undefined) return;
      const nodes = refusedNodes(reading).slice(0, mostNodes);
      if (nodes.length === 0) report([]);
      const now = clock.now();
      if (nodes.length === 0 || now - askedAt < restMs) return;
      askedAt = now;
      void Promise.all(nodes.map(ask)).then(found => {
        if (!abort.signal.aborted) report(found.flat());
      });
    },
    close: () => abort.abort(),
  };
}

/** A command that connects to a node as the monitor's own health check does (health_check_worker.c). */
function healthCheck({host, port}: MonitorNode): string[] {
  const target = `host='${host.replaceAll(/['\\]/g, '\\$&')}' port=${port} user=pgautofailover_monitor dbname=postgres connect_timeout=5`;
  return psqlArgv({database: target, options: ['-w'], statements: [monitorStatements.healthCheck]});
}
