import {Box, Spacer} from 'ink';
import type {ReactNode} from 'react';
import type {Verdict} from '../../cluster/assessment.ts';
import {clusterClock} from '../../cluster/cluster-clock.ts';
import {environmentWord} from '../../cluster/environment.ts';
import {writesWords} from '../../cluster/writes/words.ts';
import {type Span, spansWidth, textWidth} from '../../terminal/span.ts';
import {counted} from '../../text/words.ts';
import {summaryOf} from '../../watch/cluster-summary.ts';
import {useColumns} from '../../widgets/area.tsx';
import {Label, Line} from '../../widgets/label.tsx';
import {useClock, useConsole, useOverview} from '../hooks.tsx';
import {levelSpan, levelTones} from '../level-tones.ts';
import {shortName} from '../short-name.ts';
import {type Activity, activitySpans, type Fact, factsOf} from './header-facts.ts';

const gap = 2;
/** The width of the longest level, `DEGRADED`. The level always gets this width, so that the text after it never moves. */
const widestLevel = 8;
const widestWrites = 'NO WRITES'.length;
/** A narrower window drops the field about writes, to keep room for the age of the data. */
const narrowestForWrites = 52;
/** The cluster's name is shortened to leave room for a row end like this one, but not below `narrowestName`. */
const usualEnd = 'running 9.9 s  live  00:00:00 ';
const narrowestName = 14;
const clockWidth = gap + '00:00:00'.length;

/** The first row of the header: the cluster's name, its level, whether writes work, the facts that fit, running actions, and the time. */
export function VerdictRow(): ReactNode {
  const columns = useColumns();
  const assessment = useConsole(state => state.assessment);
  const activity = useConsole(({snapshot, action, bootstrap, probe, now}) => ({
    snapshot,
    action,
    bootstrap,
    probe,
    now,
  }));
  const {snapshot, now} = activity;
  const {verdict} = assessment;
  const environment = environmentWord(snapshot.cluster.environment);
  const hasWrites = columns >= narrowestForWrites;
  // Only the size of the window decides how much of the name shows, so the level stays in its place when an action starts.
  const fixed =
    1 +
    (environment === undefined ? 0 : textWidth(environment) + 2) +
    gap +
    widestLevel +
    (hasWrites ? 1 + widestWrites : 0);
  const nameRoom = columns - fixed - 1;
  const {name, formation} = snapshot.cluster;
  const title = shortName(
    `${name}/${formation}`,
    Math.min(nameRoom, Math.max(narrowestName, nameRoom - usualEnd.length)),
  );
  const room = nameRoom - textWidth(title) - 1;
  const end = fittingEnd(activity, room);
  const level = levelSpan(verdict);
  return (
    <Box height={1} flexShrink={0} marginRight={1}>
      {environment !== undefined && <Label tone={['bold', 'inverse']}>{` ${environment} `}</Label>}
      <Line left={1} columns={textWidth(title)}>
        {title}
      </Line>
      <Line left={gap} columns={widestLevel} tone={['bold', level.tone]}>
        {level.text}
      </Line>
      {hasWrites && <Writes verdict={verdict} />}
      {fittingFacts(factsOf(assessment, snapshot), room - end.width).map(({spans, width}, position) => (
        <Line key={position} left={gap} columns={width} spans={spans} />
      ))}
      <Spacer />
      <Box columnGap={gap}>
        {end.spans.map((span, position) => (
          <Line key={position} columns={Math.min(room, textWidth(span.text))} tone={span.tone}>
            {span.text}
          </Line>
        ))}
      </Box>
      {end.hasClock && <TimeOfDay at={clusterClock(snapshot, now)} />}
    </Box>
  );
}

/** Shows whether the application can write. This field is never displaced by an action or another fact. */
function Writes({verdict}: {verdict: Verdict}): ReactNode {
  const tone = verdict.writable !== true && (['bold', verdict.writable === false ? 'danger' : 'warning'] as const);
  return (
    <Line left={1} columns={widestWrites} tone={tone}>
      {verdict.isCreated === false ? '' : writesWords(verdict)}
    </Line>
  );
}

/** The clock in the header. It is hidden from screen readers, which would read it out every second. */
function TimeOfDay({at}: {at: number}): ReactNode {
  return (
    <Box marginLeft={gap} flexShrink={0} aria-hidden>
      <Label>{useClock().timeOfDay(at)}</Label>
    </Box>
  );
}

/** Fits the end of the header row. It drops the action's name, which its own screen shows too, then the clock. The data's age stays. */
function fittingEnd(activity: Activity, room: number): {spans: readonly Span[]; hasClock: boolean; width: number} {
  const end = (spans: readonly Span[], hasClock: boolean) => ({
    ...{spans, hasClock},
    width: spansWidth(spans) + gap * (spans.length - 1) + (hasClock ? clockWidth : 0),
  });
  const names = [`${activity.action?.action.title.toLowerCase()} running`, 'action running', 'running'];
  const shortest = activitySpans(activity, 'running');
  const ends = [...names.map(words => end(activitySpans(activity, words), true)), end(shortest, false)];
  return ends.find(({width}) => width <= room) ?? end(shortest.slice(-1), false);
}

function fittingFacts(facts: readonly Fact[], room: number): readonly Fact[] {
  return facts.filter((_, index) => facts.slice(0, index + 1).reduce((sum, {width}) => sum + gap + width, 0) <= room);
}

/** The header row for the list of clusters: the number of clusters at each level, and the time. */
export function ClustersRow(): ReactNode {
  const columns = useColumns();
  const {clusters, now} = useOverview(state => ({clusters: state.clusters, now: state.now}));
  const byLevel = Map.groupBy(clusters, ({sample}) => summaryOf(sample, now).level);
  return (
    <Box height={1} flexShrink={0}>
      <Line left={1} columns={columns - clockWidth - 2}>
        <Label tone="bold">{counted(clusters.length, 'cluster')}</Label>
        {[...byLevel].map(([level, {length}]) => (
          <Label
            key={level}
            tone={level === null ? 'dim' : levelTones[level]}
          >{`   ${length} ${level ?? 'connecting'}`}</Label>
        ))}
      </Line>
      {columns > clockWidth + 2 && <TimeOfDay at={now} />}
    </Box>
  );
}
