import type {ReactNode} from 'react';
import {bootstrapConfirmation} from '../../console/bootstrap/bootstrap-keys.ts';
import {type BootstrapPage, type BootstrapQuestion, refusalOf} from '../../console/bootstrap/bootstrap-state.ts';
import {useColumns} from '../../widgets/area.tsx';
import {checkRows, markedRows, type Proposal, proofRows} from '../action/proposal.ts';
import {ProposalDialog} from '../action/proposal-dialog.tsx';
import {useConsole} from '../hooks.tsx';

/** Shows the steps of a bootstrap, the problems of the hosts, and the confirmation field or the reason why it cannot start. */
export function PlanConfirmation({question, windowRows}: {question: BootstrapQuestion; windowRows: number}): ReactNode {
  const refusal = useConsole(state => refusalOf(question, state.snapshot));
  const expected = useConsole(state => bootstrapConfirmation(state.snapshot.cluster));
  return (
    <ProposalDialog
      proposal={bootstrapProposal({...question, refusal}, useColumns())}
      answer={{expected, typed: question.typed, armed: question.armed}}
      windowRows={windowRows}
      title="Bootstrap"
      command="pgaf bootstrap"
    />
  );
}

export function bootstrapProposal(page: BootstrapPage, columns: number): Proposal {
  const item = (mark: string, text: string) => markedRows({text: mark, tone: 'dim'}, {text}, columns);
  const digits = String(page.sentences.length).length;
  return {
    title: [{spans: [{text: 'Bootstrap', tone: 'bold'}, {text: '  create what the configuration describes'}]}],
    effects: [
      ...page.sentences.flatMap((sentence, index) => item(`${String(index + 1).padStart(digits)}. `, sentence)),
      ...page.later.flatMap(sentence => item(`${'-'.padStart(digits)}  `, sentence)),
    ],
    doubts: page.doubts.flatMap(doubt => checkRows(doubt, columns)),
    proof: proofRows(page.passed, page.work, columns),
    refusal: page.refusal,
  };
}
