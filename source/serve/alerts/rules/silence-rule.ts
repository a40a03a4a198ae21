import type {AssessedSnapshot} from '../../../cluster/assess.ts';
import {formatTimeLeft, lastSilence, silenceInForce} from '../../../cluster/readings/notes/silence.ts';
import {utcText} from '../../../text/utc-text.ts';
import type {AlertDraft} from '../alert.ts';
import type {AlertDecision} from '../alert-input.ts';
import type {AlertMemory} from '../memory.ts';
import {verdictLine} from '../wording.ts';

/** Follows the silence. The receivers get one quiet message when it begins or changes, and one when it ends. */
export function decideOnSilence(memory: AlertMemory, assessed: AssessedSnapshot): AlertDecision {
  const {snapshot, now} = assessed;
  const [silence, lasting] = [lastSilence(snapshot, memory.silence), silenceInForce(snapshot, now, memory.silence)];
  const after = silence === undefined ? memory : {...memory, silence, isSilenced: lasting !== undefined};
  const notice = (title: string, line: string): AlertDecision => {
    const lines = [verdictLine(assessed), line];
    const draft: AlertDraft = {thread: 'silence', kind: 'planned', urgency: 'quiet', isOpen: false, title, lines};
    return {memory: after, drafts: [draft]};
  };
  if (lasting !== undefined && (memory.isSilenced !== true || lasting.serial !== memory.silence?.serial))
    return notice(
      `alerts are silenced for ${formatTimeLeft(lasting, snapshot, now)}`,
      `${lasting.by} has silenced them until ${utcText(lasting.until)}. To end that: pgaf silence off`,
    );
  if (lasting !== undefined || memory.isSilenced !== true) return {memory: after, drafts: []};
  const isEarly = silence !== undefined && silence.serial !== memory.silence?.serial;
  return notice('alerts are on again', isEarly ? `${silence.by} has ended the silence.` : 'The silence is over.');
}
