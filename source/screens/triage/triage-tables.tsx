import type {ReactNode} from 'react';
import type {Span} from '../../terminal/span.ts';
import type {Reach} from '../../triage/reach.ts';
import type {Witness} from '../../triage/witnesses.ts';
import {Stack, useColumns} from '../../widgets/area.tsx';
import {TextTable} from '../../widgets/text-table.tsx';

/** Below this width, words are shortened. */
const wide = 100;

/** Each node according to all who know it. `isWaiting`: answers are still on their way. */
export function WitnessTable({witnesses, isWaiting}: {witnesses: readonly Witness[]; isWaiting: boolean}): ReactNode {
  const isNarrow = useColumns() < wide;
  const rows = witnesses.map(({node, monitor, docker, postgres, keeper, disagreements}) =>
    [
      node,
      isNarrow ? monitor.replace('silent for', 'silent') : monitor,
      docker,
      isNarrow ? postgres.replace('timeline', 'TLI') : postgres,
      keeper === '?' && isWaiting ? '…' : keeper,
    ].map((text): Span => ({text, tone: disagreements.length > 0 && 'danger'})),
  );
  return (
    <Stack top={1} left={1} right={1}>
      <TextTable header={['NODE', 'MONITOR', 'DOCKER', 'POSTGRESQL', 'PG_AUTOCTL']} rows={rows} />
    </Stack>
  );
}

type ReachProps = {names: readonly string[]; reach: readonly Reach[]; isWaiting: boolean};

/** Who reaches whom: a row for each that asks, and a column for each that is asked. A cell names the layer that fails. */
export function ReachTable({names, reach, isWaiting}: ReachProps): ReactNode {
  const cellOf = (from: string, to: string): Span => {
    if (from === to) return {text: '–', tone: 'dim'};
    const known = reach.find(each => each.from === from && each.to === to);
    if (known === undefined) return {text: isWaiting ? '…' : '?', tone: 'dim'};
    return known.layer === null ? {text: 'ok'} : {text: `!! ${known.layer}`, tone: 'danger'};
  };
  // As wide as the longest answer that may still come.
  const header = ['REACHES', ...names.map(name => name.padEnd('!! password'.length))];
  return (
    <Stack top={1} left={1} right={1}>
      <TextTable header={header} rows={names.map(from => [{text: from}, ...names.map(to => cellOf(from, to))])} />
    </Stack>
  );
}
