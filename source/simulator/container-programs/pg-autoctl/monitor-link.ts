import {monitorUri} from '../../model/machines/paths.ts';
import {type MonitorAnswer, type MonitorCall, sqlState} from '../../monitor-functions/answer.ts';
import {waitFor} from '../../shell/wait.ts';
import type {AutoctlCommand} from './autoctl-command.ts';

/** How long and how often pg_autoctl tries to reach the monitor: when the connection is refused, and when nothing answers. */
const tries = {refused: {milliseconds: 3700, attempts: 8}, silent: {milliseconds: 10_000, attempts: 3}};

/** For these SQL errors, pg_autoctl does not log the statement that caused them (pgsql.c). */
const plainErrors: readonly string[] = [sqlState.undefinedObject, sqlState.objectNotInPrerequisiteState];

/** Whether the command's container can reach the monitor. Logs pg_autoctl's error when it cannot. */
export async function monitorReached(command: AutoctlCommand): Promise<boolean> {
  const {place, signal} = command;
  const {world, host} = place;
  const {monitor} = world;
  const uri = monitorUri(world);
  const open = host === monitor.host || world.path(host, monitor.host).state === 'open';
  if (open && monitor.answers()) return true;
  await command.log('WARN', `Failed to connect to "${uri}", retrying until the server is ready`);
  if (open && monitor.recovers() && (await monitorRecovered(command, uri))) return true;
  const {milliseconds, attempts} = open ? tries.refused : tries.silent;
  if (!(await waitFor(world, milliseconds, signal))) return false;
  const address = world.host(monitor.host)?.address ?? monitor.host;
  const why = open ? 'Connection refused' : 'timeout expired';
  await command.log(
    'ERROR',
    `Connection to database failed: connection to server at "${address}", port ${monitor.port} failed: ${why}`,
  );
  if (open) await command.log('ERROR', '\tIs the server running on that host and accepting TCP/IP connections?');
  await command.log(
    'ERROR',
    `Failed to connect to "${uri}" after ${attempts} attempts in ${milliseconds} ms, pg_autoctl stops retrying now`,
  );
  return false;
}

/** pg_autoctl tries again while the monitor's Postgres reads its WAL after a crash. */
async function monitorRecovered({place, log, signal}: AutoctlCommand, uri: string): Promise<boolean> {
  const milliseconds = 2500;
  const state = 'is running but is in a state that disallows connections (startup, shutdown, or crash recovery).';
  await log('WARN', `The server at "${uri}" ${state}`);
  if (!(await waitFor(place.world, milliseconds, signal)) || !place.world.monitor.answers()) return false;
  await log('INFO', `Successfully connected to "${uri}" after 2 attempts in ${milliseconds} ms.`);
  return true;
}

/** Calls a function of the monitor, and logs its notices and its refusal as pg_autoctl does. */
export async function callMonitor(command: AutoctlCommand, call: MonitorCall): Promise<MonitorAnswer> {
  const answer = command.place.world.monitor.call(call);
  for (const {severity, message, detail, hint} of answer.notices) {
    await command.log('WARN', lines(`${severity}:  ${message}`, detail, hint));
  }
  if (!answer.ok) {
    const {message, detail, hint, code} = answer.error;
    const text = lines(`ERROR:  ${message}`, detail, hint);
    await command.log('ERROR', text.replaceAll(/^/gm, 'Monitor '));
    if (plainErrors.includes(code)) return answer;
    const {name, values} = statement(call);
    await command.log(
      'ERROR',
      `SQL query: SELECT pgautofailover.${name}(${values.map((_, index) => `$${index + 1}`).join(', ')})`,
    );
    await command.log('ERROR', `SQL params: ${values.map(value => `'${String(value)}'`).join(', ')}`);
  }
  return answer;
}

/** Reproduces a bug of pg_autoctl 2.0 to 2.2: it calls get_nodes with an empty group, logs the failure, and continues. */
export async function failToGetNodes(command: AutoctlCommand, group: number): Promise<void> {
  const query = 'SELECT * FROM pgautofailover.get_nodes($1, $2) ORDER BY node_id';
  const {formation} = command;
  await command.log('ERROR', 'Monitor ERROR:  invalid input syntax for type integer: ""');
  await command.log('ERROR', "Monitor CONTEXT:  unnamed portal parameter $2 = ''");
  await command.log('ERROR', `SQL query: ${query}`);
  await command.log('ERROR', `SQL params: '${formation}', ''`);
  const where = `formation ${formation} and group ${group}`;
  await command.log('ERROR', `Failed to get other nodes from the monitor while running "${query}" with ${where}`);
  await command.log('WARN', 'Failed to get_nodes() on the monitor');
}

function lines(head: string, detail: string | undefined, hint: string | undefined): string {
  return [
    head,
    ...(detail === undefined ? [] : [`DETAIL:  ${detail}`]),
    ...(hint === undefined ? [] : [`HINT:  ${hint}`]),
  ].join('\n');
}

function statement({call, ...values}: MonitorCall): {name: string; values: unknown[]} {
  return {name: call, values: Object.values(values)};
}
