import type {Action} from '../../actions/action.ts';
import {locateServer} from '../../actions/checks/cluster-facts.ts';
import {type AfterPatch, loginShell, patchAction} from '../../actions/procedures/patch.ts';
import {findContainer} from '../../exec/find-container.ts';
import {handOver} from '../../exec/hand-over.ts';
import {bad, good, type Outcome, problemLine} from '../../outcome/outcome.ts';
import {safeLine} from '../../text/safe-line.ts';
import {textQuestions} from '../questions/question.ts';
import type {ScreenControls} from '../screen-record.ts';

/** Starts the planned outage of the selected row's VM, with a shell there. */
export function patchVm(controls: ScreenControls): void {
  const action = patchOfSelected(controls);
  if (action.ok) controls.actions.start(action.value);
  else controls.answered(action);
}

function patchOfSelected(controls: ScreenControls): Outcome<Action> {
  const {cluster, situation, selectedServer, notify, set, screen, environment} = controls;
  const {handover} = environment;
  const problem = handover?.refusalOf?.({kind: 'shell'});
  if (problem !== undefined) return {ok: false, problem};
  const {nodes} = situation().assessment;
  const found = findContainer(selectedServer() ?? '', cluster.hosts, nodes);
  if (!found.ok) return found;
  // The monitor's VM may have a node too.
  const server = nodes.find(({host}) => host === found.value.host)?.name ?? found.value.container;
  const [host, connection] = [locateServer(situation(), server)?.host, controls.host(found.value.host)];
  if (host === undefined || connection === undefined || handover === undefined)
    return bad('not-connected', `pgaf cannot open a shell on ${found.value.host}`);
  const name = safeLine(host.name);

  const ask = textQuestions(set);

  const patch = async (): Promise<Outcome<AfterPatch>> => {
    // Keys that are meant for another screen must not reach a shell.
    if (screen().name !== 'action' && (await ask(`${name} is out of service`, 'enter opens its shell')) === undefined)
      return good('stay');
    await handover.lend(async lent => {
      await lent.write(
        `${name} is out of service. To patch it:\r\n  sudo apt update && sudo apt upgrade\r\nType exit to continue.\r\n`,
      );
      return handOver(lent, async (size, signal) => {
        const terminal = {type: handover.type, size};
        const opened = await connection.session(loginShell, {
          deadlineMs: 15_000,
          signal,
          terminal,
          afterLoss: ['true'],
        });
        if (!opened.ok) notify(`no shell on ${name}: ${problemLine(opened.problem)}`, 'warning');
        return opened.ok ? good({session: opened.value, owner: undefined, endRemains: () => undefined}) : opened;
      });
    });
    for (;;) {
      const typed = await ask(
        `Reboot ${name}?`,
        'Type yes or no. Then it returns to service.',
        'esc leaves it out of service.',
      );
      if (typed === undefined) return good('stay');
      if (/^(?:y|yes|n|no)$/i.test(typed.trim())) return good(/y/i.test(typed) ? 'reboot' : 'return');
    }
  };
  return good(patchAction({server, host}, patch));
}
