import {memo, type ReactNode} from 'react';
import {routerRows} from '../../cluster/readings/containers/router-reading.ts';
import {isWatchingAction} from '../../console/pane/pane-state.ts';
import {
  alertProtection,
  backupProtection,
  type ProtectionItem,
  routerProtection,
  silenceProtection,
  undoProtection,
} from '../../console/safety/protection-text.ts';
import {safetyRows, worstGaps} from '../../console/safety/safety-rows.ts';
import type {ConsoleState} from '../../console/store.ts';
import {type Span, spansWidth, textWidth} from '../../terminal/span.ts';
import {counted} from '../../text/words.ts';
import {useColumns} from '../../widgets/area.tsx';
import {Line} from '../../widgets/label.tsx';
import {Rule} from '../../widgets/rule.tsx';
import {type TimeFormatter, useConsole, useTimeFormatter} from '../hooks.tsx';
import {formatOutageCause, formatOutageLength, type PastOutage, recentOutages} from './last-outage.ts';
import {listedFindings} from './listed-findings.ts';

type View = Pick<ConsoleState, 'snapshot' | 'assessment' | 'now' | 'chosenFinding' | 'bindings' | 'past' | 'action'>;

/** One line on what protects the cluster: routers, the last backup and alerts. A router that differs from the others gets a line below it. */
export const Protection = memo((): ReactNode => {
  const space = useColumns() - 2;
  const view = useConsole(({snapshot, assessment, now, chosenFinding, bindings, past, action}) => ({
    action,
    past,
    snapshot,
    assessment,
    now,
    chosenFinding,
    bindings,
  }));
  const {timeOfDay} = useTimeFormatter();
  const outage = lastOutage(view);
  const protectors = protectorsOf(view);
  const whole = spansOf(protectors);
  const brief = protectors.map(each => ({...each, state: {...each.state, text: each.brief ?? each.state.text}}));
  return (
    <>
      {whole.length > 0 && <Line left={1} spans={spansWidth(whole) <= space ? whole : spansOf(brief)} />}
      {disagreeing(view).map(({hosts, words, isWell}) => (
        <Line key={words} left={3} tone={!isWell && 'warning'}>{`router on ${hosts}: ${words}`}</Line>
      ))}
      {outage !== undefined && <Line left={1} right={1} spans={outageSpans(outage, timeOfDay)} />}
    </>
  );
});

export function protectionHeight(view: View): number {
  return (
    (protectorsOf(view).length === 0 ? 0 : 1 + disagreeing(view).length) + (lastOutage(view) === undefined ? 0 : 1)
  );
}

/** The title of this region. It names the worst gap of Safety, in full if that fits and no finding says the same. */
export function SafetyRule(): ReactNode {
  const space = useColumns() - 12;
  const key = useConsole(({bindings}) => bindings.find(({id}) => id === 'safety')?.keys[0] ?? ':safety');
  const note = useConsole(state => {
    // An action opens gaps for a moment, and its screen has other keys.
    const isActing = isWatchingAction(state);
    if (isActing && state.action?.phase === 'running') return '';
    const [worst, ...others] = worstGaps(safetyRows(state));
    if (worst === undefined) return isActing ? '' : `${key} opens it`;
    const end = `${others.length === 0 ? '' : `; ${others.length} more`}${isActing ? '' : ` (${key})`}`;
    const whole = `if ${worst.condition}: ${worst.text}${end}`;
    const isSaid =
      state.assessment.verdict.writable === false || listedFindings(state).some(({title}) => title === worst.text);
    return isSaid || textWidth(whole) > space ? `needs attention: ${worst.subject}${end}` : whole;
  });
  return <Rule title="SAFETY" note={note} />;
}

/** An outage stays on the first screen for a day. A present one has the header, and a running action needs the row. */
function lastOutage({past, action, assessment: {verdict}}: View): PastOutage | undefined {
  return verdict.writable === true && action?.phase !== 'running' ? recentOutages(past)[0] : undefined;
}

function outageSpans(outage: PastOutage, timeOfDay: TimeFormatter['timeOfDay']): readonly Span[] {
  const text = `${timeOfDay(outage.from).slice(0, 5)} for ${formatOutageLength(outage)}: ${formatOutageCause(outage)}`;
  return [
    {text: 'last outage ', tone: 'dim'},
    {text, tone: outage.dataLoss?.possible === true && 'warning'},
  ];
}

function protectorsOf(view: View): readonly ProtectionItem[] {
  const {snapshot, assessment, now, bindings} = view;
  if (assessment.verdict.isCreated === false) return [];
  const notes = assessment.findings.length - listedFindings(view).length;
  const [key] = bindings.find(({id}) => id === 'findings')?.keys ?? [];
  const silence = silenceProtection(snapshot, now);
  return [
    // It comes first, because a narrow window cuts the line.
    silence,
    routerProtection(assessment.routers ?? []),
    backupProtection(snapshot, now),
    undoProtection(snapshot, now),
    silence === undefined ? alertProtection(snapshot) : undefined,
    notes === 0
      ? undefined
      : {name: counted(notes, 'note'), state: {text: `(${key ?? ':findings'})`, tone: 'dim' as const}},
  ].filter(each => each !== undefined);
}

/** Routers follow a change of the primary one after the other. Their differences count only when that change is over. */
function disagreeing({assessment: {routers = [], verdict}}: View): ReturnType<typeof routerRows> {
  const rows = routerRows(routers);
  const [most] = rows.filter(({isWell}) => isWell);
  return rows.length > 1 && verdict.level !== 'changing' ? rows.filter(row => row !== most) : [];
}

function spansOf(protectors: readonly ProtectionItem[]): readonly Span[] {
  return protectors.flatMap(({name, state}, index) => [
    {text: `${index === 0 ? '' : '    '}${name} `, tone: 'dim'},
    state,
  ]);
}
