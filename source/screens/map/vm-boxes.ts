import type {NodeAssessment} from '../../cluster/assessment.ts';
import type {RouterAssessment} from '../../cluster/readings/containers/router-reading.ts';
import {workingWatchers} from '../../cluster/readings/containers/watcher-reading.ts';
import {current} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import type {ConsoleState} from '../../console/store.ts';
import type {Span} from '../../terminal/span.ts';
import {size} from '../../text/size.ts';
import {counted} from '../../text/words.ts';
import {roleWord} from '../node-states.ts';

export type MapInput = Pick<ConsoleState, 'snapshot' | 'assessment'>;

/** One VM of the map. `wal` is the part of its node in replication. `unknown`: pgaf cannot ask either end of the link. */
export type VmBox = {
  name: string;
  lines: readonly Span[];
  footer: string;
  wal: 'source' | 'streams' | 'broken' | 'unknown' | undefined;
};

const blank: Span = {text: ''};

/** The boxes of all VMs. They have the same number of lines, so that each kind of part has its own row. */
export function vmBoxes(input: MapInput): readonly VmBox[] {
  const {snapshot, assessment} = input;
  const columns = snapshot.hosts.map(host => {
    const node = assessment.nodes.find(each => each.host === host.name);
    const router = assessment.routers?.find(each => each.host === host.name);
    const wal = node && walOf(node, host, assessment.nodes);
    return {
      host,
      wal,
      lines: [...routerLines(router), ...nodeLines(node, wal), watcherLine(host), monitorLine(host, input)],
    };
  });
  return columns.map(({host, wal, lines}) => {
    const {cpuPercent, diskPercent} = assessment.machines?.find(each => each.host === host.name) ?? {};
    const share = (name: string, percent: number | null = null) =>
      percent === null ? [] : `${name} ${Math.round(percent)} %`;
    return {
      name: host.name,
      lines: lines.filter((_, row) => columns.some(each => each.lines[row] !== blank)),
      footer: [share('CPU', cpuPercent), share('disk', diskPercent)].flat().join('  '),
      wal,
    };
  });
}

function walOf(node: NodeAssessment, {postgres}: HostSnapshot, nodes: readonly NodeAssessment[]): VmBox['wal'] {
  if (node.name === node.primary) return 'source';
  const primary = nodes.find(({name}) => name === node.primary);
  if (node.condition.level === 'bad' && node.error !== null) return 'broken';
  if (primary === undefined || primary.condition.level === 'bad') return 'broken';
  const reading = current(postgres);
  if (reading !== undefined) return reading.receiverStatus === 'streaming' ? 'streams' : 'broken';
  return node.syncState !== null ? 'streams' : primary.error === null ? 'broken' : 'unknown';
}

function routerLines(router: RouterAssessment | undefined): readonly Span[] {
  if (router === undefined) return [blank, blank];
  const {state, writes, reads} = router;
  if (state === 'unknown') return [{text: 'router ?', tone: 'dim'}, {text: ''}];
  if (state !== 'running') return [{text: `✖ router ${state}`, tone: 'danger'}, {text: ''}];
  return [
    writes === null ? {text: '✖ router has no primary', tone: 'danger'} : {text: `router → ${writes}`},
    {text: `reads → ${reads.length > 1 ? counted(reads.length, 'node') : (reads[0] ?? 'no node')}`, tone: 'dim'},
  ];
}

function nodeLines(node: NodeAssessment | undefined, wal: VmBox['wal']): readonly Span[] {
  if (node === undefined) return [blank, blank];
  const {name, condition, clients, lagBytes, work} = node;
  const role = {
    text: `${name} ${roleWord(node.assignedState ?? node.reportedState)}`,
    tone: wal === 'source' && (['bold', 'accent'] as const),
  };
  if (condition.level === 'bad') return [role, {text: `✖ ${condition.words}`, tone: 'danger'}];
  if (wal === 'broken') return [role, {text: '✖ receives no WAL', tone: 'warning'}];
  const flow = wal === 'source' ? work && `WAL ${size(work.walBytes)}/s` : lagBytes !== null && `lag ${size(lagBytes)}`;
  return [
    role,
    {
      text: [flow, wal !== 'source' && clients && counted(clients.used, 'client')].filter(Boolean).join(', '),
      tone: 'dim',
    },
  ];
}

function watcherLine(host: HostSnapshot): Span {
  if (host.watcher === undefined) return blank;
  const [watcher] = workingWatchers([host]);
  if (watcher !== undefined) return {text: watcher.lead === undefined ? 'watcher' : 'watcher, leads'};
  return host.watching === undefined
    ? {text: 'watcher ?', tone: 'dim'}
    : {text: '✖ watcher is silent', tone: 'warning'};
}

function monitorLine({name}: HostSnapshot, {assessment: {monitor, nodes}}: MapInput): Span {
  if (monitor?.host !== name) return blank;
  const {level, words} = monitor.condition;
  if (level !== 'good') return {text: `monitor: ${words}`, tone: level === 'bad' ? 'danger' : 'warning'};
  return {text: `monitor: sees ${nodes.filter(({health}) => health === 'good').length} of ${nodes.length}`};
}
