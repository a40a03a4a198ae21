import {WakeUp} from '../../../scheduling/wake-up.ts';
import {parseJson, record} from '../../../text/json.ts';
import type {SimulationEvent} from '../../engine/simulation-event.ts';
import {hostTime} from '../../model/machines/host-clock.ts';
import type {AutoctlCommand} from './autoctl-command.ts';
import {failToGetNodes} from './monitor-link.ts';

/** A `state` notification of the monitor. */
export type StateChange = {
  formation: string;
  group: number;
  nodeId: number;
  name: string;
  host: string;
  port: number;
  reported: string;
  assigned: string;
};

/** Whether the table of state changes names each node with its group. */
export type StateChangeFormat = 'table' | 'table with groups';

type FollowEnd = 'reached' | 'timeout' | 'lost' | 'aborted';

type StateFollower = {
  /** Prints the state changes until one satisfies `reached`, the simulated timeout expires, or the monitor is lost. */
  until(reached: (change: StateChange) => boolean, milliseconds: number): Promise<FollowEnd>;
  /** Stops listening. The caller must call this. */
  close(): void;
};

/** Listens to the monitor's notifications from now on, as pg_autoctl does before it calls a function. */
export function followStates(command: AutoctlCommand, group: number, print: StateChangeFormat): StateFollower {
  const {world} = command.place;
  const waiting: StateChange[] = [];
  let lost = false;
  const wake = new WakeUp();
  const unlisten = world.listen(happening => {
    const isState = happening.kind === 'notification' && happening.channel === 'state';
    const change = isState ? parseState(happening.payload) : undefined;
    if (change?.formation === command.formation && change.group === group) waiting.push(change);
    else if (isLoss(happening, world.monitor)) lost = true;
    else return;
    wake.ring();
  });

  return {
    async until(reached, milliseconds) {
      await printHead(command, group);
      let over = false;
      const cancel = world.schedule(milliseconds, () => {
        over = true;
        wake.ring();
      });
      try {
        for (;;) {
          for (let change = waiting.shift(); change !== undefined; change = waiting.shift()) {
            await printChange(command, change, print);
            if (reached(change)) return 'reached';
          }
          if (command.signal.aborted) return 'aborted';
          if (lost) {
            await command.log('WARN', 'Lost connection.');
            return 'lost';
          }
          if (over) return 'timeout';
          await wake.wait(command.signal);
        }
      } finally {
        cancel();
      }
    },
    close: unlisten,
  };
}

function parseState(payload: string): StateChange {
  const fields = record(parseJson(payload));
  const text = (name: string) => String(fields[name] ?? '');
  return {
    formation: text('formation'),
    group: Number(fields.groupId),
    nodeId: Number(fields.nodeId),
    name: text('name'),
    host: text('host'),
    port: Number(fields.port),
    reported: text('reportedState'),
    assigned: text('goalState'),
  };
}

function isLoss(happening: SimulationEvent, monitor: {host: string; container: string}): boolean {
  if (happening.kind === 'monitor-crash') return true;
  if (happening.kind === 'docker') {
    return happening.action === 'die' && happening.host === monitor.host && happening.container === monitor.container;
  }
  return happening.kind === 'host' && happening.action === 'power-off' && happening.host === monitor.host;
}

async function printHead(command: AutoctlCommand, group: number): Promise<void> {
  const where = `formation "${command.formation}" and group ${group}`;
  await command.log('INFO', `Listening monitor notifications about state changes in ${where}`);
  await command.log('INFO', 'Following table displays times when notifications are received');
  await failToGetNodes(command, group);
  await command.print(row(['Time', 'Name', 'Node', 'Host:Port', 'Current State', 'Assigned State']));
  await command.print(`${widths.map(size => '-'.repeat(size)).join('-+-')}\n`);
}

async function printChange(command: AutoctlCommand, change: StateChange, print: StateChangeFormat): Promise<void> {
  const where = `${change.host}:${change.port}`;
  const {world, host} = command.place;
  const time = new Date(hostTime(world, host)).toISOString().slice(11, 19);
  const node = print === 'table with groups' ? `${change.group}/${change.nodeId}` : String(change.nodeId);
  await command.print(row([time, change.name, node, where, change.reported, change.assigned]));
}

/** The column widths. They are fixed and generous, because pg_autoctl does not know the nodes in advance. */
const widths = [8, 25, 5, 25, 19, 19];

function row(cells: readonly string[]): string {
  return `${cells.map((cell, index) => cell.padStart(widths[index] ?? 0)).join(' | ')}\n`;
}
