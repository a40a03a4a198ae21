import {expect, test} from 'vitest';
import type {Action, ActionOutcome} from '../../../source/actions/action.ts';
import {type AfterPatch, patchAction} from '../../../source/actions/procedures/patch.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {host} from '../../snapshots/snapshot.ts';
import {cluster, situationOf} from '../situation.ts';

const situation = situationOf(cluster({}));
const machine = {server: 'pg_node1', host: host(1)};

/** Runs the patch of the primary's VM. The part of the kind `refused` is refused. */
async function partsOf(wish: AfterPatch, refused?: string) {
  const parts: string[] = [];
  const tools = {note: () => undefined, transferred: () => undefined, signal: new AbortController().signal};
  async function perform(part: Action): Promise<ActionOutcome> {
    const {steps, isStepwise} = part.plan(situation);
    parts.push(isStepwise ? (steps[0]?.title ?? '') : part.kind.id);
    if (isStepwise) await steps[0]?.work?.(tools, []);
    return {kind: part.kind.id === refused ? 'refused' : 'done', message: 'its message'};
  }
  const runner = {perform, situation: () => situation, waitFor: () => undefined, signal: tools.signal};
  const outcome = await patchAction(machine, async () => good(wish)).conduct?.(runner);
  return [...parts, outcome?.message];
}

const untilShell = ['outage-begin', 'open a shell on vm1'];

test.each([
  ['reboot', ['reboot vm1', 'outage-end', 'vm1 has rebooted, and is in service again']],
  ['return', ['wait for pg_node1', 'outage-end', 'vm1 is in service again']],
  ['stay', ['vm1 stays out of service: :outage end pg_node1 returns it']],
] as const)('after the shell of a patch, the answer `%s` decides', async (wish, rest) => {
  expect(await partsOf(wish)).toEqual([...untilShell, ...rest]);
});

test('no shell opens if the outage does not begin', async () => {
  expect(await partsOf('reboot', 'outage-begin')).toEqual(['outage-begin', 'its message']);
});

test('the dialog of a patch names the switchover and the shell', () => {
  const {meaning} = patchAction(machine, async () => good('stay')).plan(situation);
  expect(meaning.join('\n')).toMatch(/^pg_node2 becomes the primary first.*wait for pg_node1\nyou get a shell on vm1/s);
});
