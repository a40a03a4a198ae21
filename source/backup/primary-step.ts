import type {Situation, Step, StepTools} from '../actions/action.ts';
import {locateServer} from '../actions/checks/cluster-facts.ts';
import {containerGuard} from '../actions/checks/container-guard.ts';
import {ownerIn} from '../actions/commands.ts';
import {dockerOn} from '../docker/container-command.ts';
import {inDatabase, newMark} from '../exec/in-database.ts';
import {connectedArgv, openMarked} from '../exec/node-session.ts';
import {type ContainerProcess, programOf} from '../exec/program.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import type {HostConnection} from '../ssh/host-connection.ts';
import {chooseSource} from './choose-source.ts';

/** Starts the command of a step, on a connection of the caller. */
export type StartCommand = (
  hostNamed: (name: string) => HostConnection | undefined,
) => Promise<Outcome<ContainerProcess>>;

/** A step whose command is psql in a database of the primary. `work` starts it, and gives it its statements. */
export function primaryStep(
  situation: Situation,
  {title, database}: {title: string; database: string},
  work: (tools: StepTools, start: StartCommand) => Promise<Outcome<undefined>>,
): Step {
  const nodes = chooseSource(situation.snapshot, situation.assessment);
  const node = nodes.ok ? nodes.value.primary : undefined;
  const place = locateServer(situation, node?.node);
  if (node === undefined || place === undefined) {
    const noPrimary = bad('postgres-down', 'no node accepts writes', {remedy: '`pgaf status` shows what is wrong'});
    return {kind: 'function', host: '', title, work: tools => work(tools, async () => noPrimary)};
  }
  const owner = ownerIn(place) ?? {user: undefined, pgdata: undefined};
  const target = {node, docker: dockerOn(situation.docker, node.host), owner};
  const mark = `undo${newMark()}`;
  return {
    kind: 'function',
    host: node.host,
    argv: connectedArgv(target, inDatabase(database), mark),
    title,
    proof: now => containerGuard(situation, now, place, 'primary'),
    work: (tools, command) =>
      work(tools, async hostNamed => {
        const host = hostNamed(node.host);
        if (host === undefined) return bad('configuration', `host ${node.host} is not in the configuration`);
        const opened = await openMarked({...target, host}, command, mark, tools.signal);
        return opened.ok ? good(programOf(opened.value, node, tools.signal)) : opened;
      }),
  };
}
