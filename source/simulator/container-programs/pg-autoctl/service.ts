import {WakeUp} from '../../../scheduling/wake-up.ts';
import {type AutoctlCommand, exitCode} from './autoctl-command.ts';

/** Simulates `pg_autoctl do service restart postgres`: the supervisor restarts the service, and the command prints the new pid. */
export async function restartService(command: AutoctlCommand): Promise<number> {
  const {place, argument, signal} = command;
  // A simulated keeper remembers nothing, so its restart changes nothing.
  if (argument === 'node-active') return exitCode.ok;
  if (argument !== 'postgres') {
    await command.log('FATAL', 'The simulated cluster restarts only the services postgres and node-active');
    return exitCode.badArguments;
  }
  const wake = new WakeUp();
  let pid: number | undefined;
  const old = place.world.supervisor.restartPostgres(place.host, place.container, now => {
    pid = now;
    wake.ring();
  });
  if (old === undefined) {
    await command.log('FATAL', 'Failed to read the pg_autoctl pidfile: pg_autoctl is not running');
    return exitCode.badState;
  }
  await command.log('INFO', `Sending the TERM signal to service "postgres" with pid ${old}`);
  while (pid === undefined && !signal.aborted) await wake.wait(signal);
  if (pid === undefined) return exitCode.internal;
  await command.log('INFO', `Service "postgres" has been restarted with pid ${pid}`);
  await command.print(`${pid}\n`);
  return exitCode.ok;
}

/** `pg_autoctl reload`: signals the services. It does not wait, and prints nothing. */
export async function reload({place, log}: AutoctlCommand): Promise<number> {
  if (place.world.keeper(place.host, place.container)?.running === false) {
    await log('FATAL', 'Failed to signal pg_autoctl: it is not running');
    return exitCode.internal;
  }
  place.world.supervisor.reload(place.host, place.container);
  return exitCode.ok;
}
