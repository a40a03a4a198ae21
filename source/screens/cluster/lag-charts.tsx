import {Box} from 'ink';
import type {ReactNode} from 'react';
import type {ConsoleState, LagPoint} from '../../console/store.ts';
import {memoize} from '../../scheduling/memoize.ts';
import {widestOf} from '../../terminal/span.ts';
import {Line} from '../../widgets/label.tsx';
import {bars, Sparkline} from '../../widgets/sparkline.tsx';
import {bytesText} from '../measures.ts';

type Standby = {name: string; points: readonly LagPoint[]};
type Charts = {rows: readonly (readonly Standby[])[]; nameWidth: number; sparkWidth: number};

const spanMs = 600_000;
const label = 'LAG 10 min';
const labelWidth = label.length + 2;
const worstWidth = 'max 316 MB'.length;
/** The number of spaces between the lag charts of two standbys. */
const gap = 4;
const narrowestSpark = 10;
const widestSpark = 60;

/** Arranges the standbys' lag charts side by side in at most `height` rows. If not all fit, those with the least lag are dropped. */
export function fittingCharts(
  {assessment, lagHistory}: Pick<ConsoleState, 'assessment' | 'lagHistory'>,
  columns: number,
  height: number,
): Charts {
  const standbys = assessment.nodes
    .filter(node => node.name !== node.primary)
    .map(node => ({name: node.name, hasPrimary: node.primary !== null, points: lagHistory.get(node.name) ?? []}))
    // While there is no primary, skip nodes that never had a lag, such as the former primary.
    .filter(({points, hasPrimary}) => points.length > 0 && (hasPrimary || worstLag(points) !== null));
  const nameWidth = widestOf(
    standbys.map(({name}) => name),
    0,
    16,
  );
  const fixed = nameWidth + 2 + worstWidth;
  const room = columns - labelWidth - 2;
  const most = Math.floor((room + gap) / (fixed + narrowestSpark + gap));
  const perRow = Math.max(1, Math.min(most, Math.ceil(standbys.length / height)));
  const sparkWidth = Math.min(widestSpark, Math.floor((room - gap * (perRow - 1)) / perRow) - fixed);
  const weight = ({points}: Standby) => worstLag(points) ?? Number.MAX_VALUE;
  const worst = standbys.toSorted((one, other) => weight(other) - weight(one)).slice(0, perRow * height);
  const shown = sparkWidth < narrowestSpark ? [] : standbys.filter(standby => worst.includes(standby));
  const rows = [...Map.groupBy(shown, (_, index) => Math.floor(index / perRow)).values()];
  return {rows, nameWidth, sparkWidth};
}

/** The lag of the standbys in the last ten minutes. */
export function LagCharts({charts: {rows, nameWidth, sparkWidth}, now}: {charts: Charts; now: number}): ReactNode {
  return (
    <Box flexShrink={0} marginBottom={1} aria-hidden>
      <Line left={1} columns={labelWidth} tone="dim">
        {label}
      </Line>
      <Box flexDirection="column">
        {rows.map((standbys, position) => (
          <Box key={position} columnGap={gap}>
            {standbys.map(({name, points}) => (
              <Box key={name} columnGap={1}>
                <Line columns={nameWidth} cutsWords>
                  {name}
                </Line>
                <LagChart points={points} columns={sparkWidth} now={now} />
                <Line columns={worstWidth} tone="dim">{`max ${bytesText(worstLag(points))}`}</Line>
              </Box>
            ))}
          </Box>
        ))}
      </Box>
    </Box>
  );
}

/** The upper lag limit of each bar height, in bytes. All charts use this scale. A bar above the middle means too much lag for a promotion. */
const steps = [131_072, 1_048_576, 4_194_304, 16_777_216, 134_217_728, 1_073_741_824, 8_589_934_592];

/** The lag chart of one standby for the last ten minutes. Each bar shows the highest lag in its interval. */
export function LagChart({
  points,
  columns,
  now,
}: {
  points: readonly LagPoint[];
  columns: number;
  now: number;
}): ReactNode {
  const worst = new Array<number | null>(columns).fill(null);
  for (const {at, bytes} of points) {
    const part = columns - 1 - Math.floor((Math.max(0, now - at) / spanMs) * columns);
    if (part >= 0 && bytes !== null) worst[part] = Math.max(worst[part] ?? 0, bytes);
  }
  const values = worst.map(bytes => (bytes === null ? null : steps.filter(step => bytes > step).length));
  return <Sparkline values={values} columns={columns} ceiling={bars.length - 1} />;
}

/** The highest lag in a lag history; null when the lag was never known. */
export const worstLag = memoize((points: readonly LagPoint[]): number | null =>
  points.reduce<number | null>((worst, {bytes}) => (bytes === null ? worst : Math.max(worst ?? bytes, bytes)), null),
);
