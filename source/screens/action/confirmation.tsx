import type {ReactNode} from 'react';
import {type ActionRun, confirmationOf} from '../../actions/run/action-run.ts';
import {formatRequest} from '../../actions/usage.ts';
import {dialogScreen} from '../../console/screen.ts';
import {useColumns} from '../../widgets/area.tsx';
import {useConsole} from '../hooks.tsx';
import {actionProposal} from './confirmation-layout.ts';
import {ProposalDialog} from './proposal-dialog.tsx';

/** The confirmation of an action: what will happen, what is in doubt, the proof, and the input field. */
export function Confirmation({run, windowRows}: {run: ActionRun; windowRows: number}): ReactNode {
  const expected = useConsole(state => confirmationOf(run, state.snapshot.cluster));
  const hasDetails = useConsole(state => dialogScreen(state)?.hasDetails);
  const {action, forced, typed, armed} = run;
  // The command line has no equivalent of a host command from a finding.
  const command =
    action.kind.id === 'host-command'
      ? undefined
      : `pgaf ${formatRequest(action.kind, action.request)}${forced ? ' --force' : ''}`;
  return (
    <ProposalDialog
      proposal={actionProposal(run, useColumns(), hasDetails)}
      answer={{expected, typed, armed}}
      windowRows={windowRows}
      title={action.title}
      command={command}
    />
  );
}
