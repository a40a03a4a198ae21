import type {ReactNode} from 'react';
import {situationOf} from '../../actions/context.ts';
import {clusterClock} from '../../cluster/cluster-clock.ts';
import {shownFinding} from '../../console/incident/chosen-finding.ts';
import type {ScreenByName} from '../../console/screen.ts';
import {codeNamed} from '../../explanations/explained-codes.ts';
import {explanationLines} from '../../explanations/explanation.ts';
import {duration} from '../../text/duration.ts';
import {fixOffer, refusalOf} from '../../triage/fix-action.ts';
import {Label, Line} from '../../widgets/label.tsx';
import {Hanging, Paragraph, Section} from '../../widgets/paragraph.tsx';
import {ScrollView} from '../../widgets/scroll-view.tsx';
import {useConsole, useLayoutCallbacks, useTimeFormatter} from '../hooks.tsx';
import {FixKey, severityMarks} from './finding-item.tsx';
import {findingIndent} from './finding-layout.ts';

/** One finding: its evidence, what to do, the action that does it, and what its code means. */
export function FindingScreen({screen}: {screen: ScreenByName<'finding'>}): ReactNode {
  const view = useConsole(({snapshot, assessment, now, kinds}) => ({snapshot, assessment, now, kinds}));
  const {timeOfDay} = useTimeFormatter();
  const {finding, isOver} = shownFinding(view.assessment, screen);
  const {mark, tone} = severityMarks[finding.severity];
  const offer = isOver ? undefined : fixOffer(situationOf(view), view.kinds, [finding]);
  const code = codeNamed(finding.code);
  const seconds = Math.max(0, (clusterClock(view.snapshot, view.now) - screen.beganAt) / 1000);
  return (
    <ScrollView place={screen} onPlace={useLayoutCallbacks().scrolled}>
      <Hanging lead={mark} leadTone={['bold', tone]} left={1} width={findingIndent - 1} right={1}>
        <Paragraph tone={['bold', tone]}>{finding.title}</Paragraph>
        <Line>
          <Label tone="dim">{`${finding.code}, since ${timeOfDay(screen.beganAt)}`}</Label>
          <Label tone={isOver ? 'bold' : 'dim'}>{isOver ? ', over now' : `, for ${duration(seconds)}`}</Label>
        </Line>
      </Hanging>
      {finding.evidence.length > 0 && (
        <Section title="EVIDENCE" top={1}>
          <Sentences texts={finding.evidence} />
        </Section>
      )}
      {(finding.remedy !== '' || offer?.finding !== undefined) && (
        <Section title="TO DO" top={1}>
          <Sentences texts={finding.remedy === '' ? [] : [finding.remedy]} />
          {offer?.finding !== undefined && <FixKey offer={offer} refusal={refusalOf(offer, situationOf(view))} />}
        </Section>
      )}
      {code !== undefined && (
        <Section title={`${code.code}: ${code.name}`} top={1}>
          <Sentences texts={explanationLines(code)} />
        </Section>
      )}
    </ScrollView>
  );
}

function Sentences({texts}: {texts: readonly string[]}): ReactNode {
  return texts.map((text, position) => (
    <Paragraph key={position} left={findingIndent} right={1}>
      {text}
    </Paragraph>
  ));
}
