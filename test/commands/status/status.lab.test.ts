import {afterEach, describe, expect, it} from 'vitest';
import type {NodeState} from '../../lab/cluster.ts';
import {beginElection} from '../../lab/faults/begin-election.ts';
import {sharedLab} from '../../lab/shared-lab.ts';
import {ended, runPgaf, startPgaf} from '../run-pgaf.ts';
import {type StatusDocument, statusDocumentSchema} from './status-document.ts';

const lab = await sharedLab();
afterEach(async () => {
  await lab.restore();
});

async function status(): Promise<{exitCode: number | null; document: StatusDocument}> {
  const {exitCode, stdout} = await runPgaf('status', '--json', '--config', lab.configFile);
  return {exitCode, document: statusDocumentSchema.parse(JSON.parse(stdout))};
}

/** The fields of a node on which pgaf and the monitor must agree. LSNs move between the two readings, so they are left out. */
function fromMonitor(nodes: readonly NodeState[]) {
  const health = {'-1': 'unknown', 0: 'bad', 1: 'good'};
  return nodes
    .map(node => ({
      name: node.nodename,
      id: node.node_id,
      host: node.nodehost,
      port: node.nodeport,
      reportedState: node.current_group_state,
      assignedState: node.assigned_group_state,
      health: health[`${node.health}` as keyof typeof health],
      candidatePriority: node.candidate_priority,
      replicationQuorum: node.replication_quorum,
    }))
    .sort((a, b) => a.id - b.id);
}

function fromStatus(document: StatusDocument) {
  return document.nodes
    .map(node => ({
      name: node.name,
      id: node.id,
      host: node.address,
      port: node.port,
      reportedState: node.reportedState,
      assignedState: node.assignedState,
      health: node.health,
      candidatePriority: node.candidatePriority,
      replicationQuorum: node.replicationQuorum,
    }))
    .sort((a, b) => (a.id ?? 0) - (b.id ?? 0));
}

async function lastEvent(): Promise<string> {
  const [last] = await lab.monitorQuery('select coalesce(max(eventid), 0) as id from pgautofailover.event');
  return String(last?.id);
}

/** Compares once the monitor reports the same before and after pgaf's reading, and has recorded no temporary change in between. */
async function agreement(): Promise<StatusDocument> {
  for (let attempt = 0; attempt < 20; attempt += 1) {
    const eventBefore = await lastEvent();
    const before = fromMonitor(await lab.showState());
    const {document} = await status();
    const after = fromMonitor(await lab.showState());
    if (JSON.stringify(before) !== JSON.stringify(after) || eventBefore !== (await lastEvent())) continue;
    expect(fromStatus(document)).toEqual(after);
    return document;
  }
  throw new Error('the monitor never stood still for one look');
}

describe('pgaf status on a real cluster', () => {
  it('agrees with pg_autoctl show state at rest, and is healthy', async () => {
    const document = await agreement();
    expect(document.verdict).toMatchObject({level: 'healthy', writable: true, toleratesFailures: 1});
    expect(document.findings.filter(finding => finding.severity !== 'info')).toEqual([]);
    expect((await status()).exitCode).toBe(0);
  });

  it('shows only states that the monitor recorded while a switchover runs', async () => {
    const before = await lab.showState();
    const watching = startPgaf('status', '--json', '--watch', '--config', lab.configFile);
    const result = ended(watching);
    // A switchover can be over before pgaf's first reading.
    await new Promise(resolve => watching.stdout?.once('data', resolve));
    const oldPrimary = before.find(node => node.current_group_state === 'primary')?.nodename;
    const last = await lastEvent();
    await beginElection(lab);
    await lab.waitFor(
      nodes =>
        nodes.some(
          node =>
            node.nodename !== oldPrimary &&
            node.current_group_state === 'primary' &&
            node.assigned_group_state === 'primary',
        ),
      60_000,
    );
    watching.kill('SIGTERM');
    const documents = (await result).stdout
      .trim()
      .split('\n')
      .map(line => statusDocumentSchema.parse(JSON.parse(line)));
    const events = await lab.monitorQuery(
      `select nodename, reportedstate::text, goalstate::text from pgautofailover.event where eventid > ${last}`,
    );
    const recorded = new Set([
      ...before.map(node => `${node.nodename} ${node.current_group_state} ${node.assigned_group_state}`),
      ...events.map(event => `${event.nodename} ${event.reportedstate} ${event.goalstate}`),
    ]);
    const shown = documents.flatMap(document =>
      document.nodes.map(node => `${node.name} ${node.reportedState} ${node.assignedState}`),
    );
    expect(shown.filter(state => !recorded.has(state))).toEqual([]);
    expect(documents.map(document => document.verdict.level)).toContain('changing');
  });
});
