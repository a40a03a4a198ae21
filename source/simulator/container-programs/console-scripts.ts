import {duplexPair} from 'node:stream';
import {text as readText} from 'node:stream/consumers';
import {ownerScript} from '../../docker/containers/owner.ts';
import {diskScript} from '../../docker/data/container-disk.ts';
import {holdRestartScript, notedRestartScript} from '../../docker/pg-autoctl/keeper-process.ts';
import {identityScript} from '../../docker/pg-autoctl/node-identity.ts';
import {endScript} from '../../exec/end-orphans.ts';
import {postgresFilesScript} from '../../logs/scripts/postgres-files.ts';
import {containerStreamScript, streamMark} from '../../monitor/connection/container-stream.ts';
import {installGuardScript} from '../../monitor/install-guard.ts';
import {baseBackupProbeScript, noteDamageScript} from '../../postgres/damage-reading.ts';
import {enableChecksumsScript} from '../../postgres/enable-checksums.ts';
import {countersScript} from '../../postgres/load/counters-query.ts';
import {nodeProbeScript} from '../../postgres/node-probes.ts';
import {ownerMark} from '../../postgres/owner-only.ts';
import {psqlScript} from '../../postgres/postgres.ts';
import {probeMark, probeScript, readOnlyAnswer} from '../../postgres/probe-script.ts';
import {diskMark, readNodeScript} from '../../postgres/read-node.ts';
import {serverErrorsScript} from '../../postgres/server-errors.ts';
import {setupScript} from '../../postgres/setup/setup-script.ts';
import {connectivityScript} from '../../triage/sources/connectivity-script.ts';
import {settingsScript} from '../../triage/sources/settings-script.ts';
import {identityLine, identityOf} from '../model/identity.ts';
import {autoctlFiles, containerFiles} from '../model/machines/container-files.ts';
import {checksText, dfText, folderKilobytes, spaceText} from '../model/machines/disk-reading.ts';
import {machineText} from '../model/machines/machine-load.ts';
import {dataDirectory, homeDirectory, userId} from '../model/machines/paths.ts';
import type {ContainerPrograms, ProgramContainer, SimulatedProcess} from '../model/machines/program.ts';
import {setupText} from '../model/setup-text.ts';
import {serveMonitor} from '../monitor-server/serve-monitor.ts';
import {afterFirstLine, inputLines} from '../shell/input.ts';
import {outputOf} from '../shell/output.ts';
import {waitFor} from '../shell/wait.ts';
import {answerCounters} from './counters.ts';
import {tryToReach} from './reach.ts';

/** Simulates a known script as a whole. `parameters` start with $0. Returns undefined for any other script. */
type ScriptRunner = (
  process: SimulatedProcess,
  place: ProgramContainer,
  script: string,
  parameters: readonly string[],
) => Promise<number | undefined>;

/** Simulates the scripts that the console runs in containers. The simulated shell cannot run them, because it understands only simple commands. */
export function consoleScripts(programs: ContainerPrograms): ScriptRunner {
  const run: ScriptRunner = async (process, place, script, parameters) => {
    const {out} = outputOf(process);
    const start = (argv: readonly [string, ...string[]]) => programs(argv[0])?.({...process, argv}, place);
    const runsAs = process.user?.id ?? userId;
    if (script === ownerScript) {
      await out(`${runsAs} ${userId} ${process.environment.PGDATA || dataDirectory}\n`);
      return 0;
    }
    if (script === diskScript) {
      const {world, host, container} = place;
      const sizes = [...folderKilobytes(world, host, container)].map(([path, size]) => `${size}\t${path}/\n`);
      await out(
        dfText(world, host, [homeDirectory, homeDirectory]) + sizes.join('') + checksText(world, host, container),
      );
      return 0;
    }
    const sayIdentity = () => out(identityLine(identityOf(place.world, place.host, place.container)));
    if (script === identityScript) {
      await sayIdentity();
      return 0;
    }
    if (script === settingsScript) {
      await out(settingsText(place));
      return 0;
    }
    if ((script === psqlScript || script === setupScript) && runsAs !== userId) {
      await out(`${ownerMark} ${userId} ${dataDirectory}\n`);
      return 0;
    }
    if (script === psqlScript) {
      await sayIdentity();
      await out(spaceText(place.world, place.host) + machineText(place.world, place.host));
      return start(['psql', ...parameters.slice(1)]);
    }
    if (script === setupScript) {
      await out(setupText(place.world, place.host, place.container));
      return 0;
    }
    if (script === readNodeScript) {
      const status = await run({...process, stdin: afterFirstLine(process.stdin)}, place, psqlScript, parameters);
      await out(`${diskMark}\n`);
      await run(process, place, diskScript, []);
      await run(process, place, setupScript, []);
      return status;
    }
    if (script === notedRestartScript) return start(['pg_autoctl', ...parameters.slice(2)]);
    // A simulated container has no health check that restarts pg_autoctl.
    if (script === holdRestartScript) return 0;
    // A simulated node has data checksums from its start.
    if (script === enableChecksumsScript) return 0;
    // A simulated disk damages no page.
    if (script === baseBackupProbeScript || script === noteDamageScript) return 0;
    // A simulated monitor has the election guard from its start.
    if (script === installGuardScript) {
      await readText(process.stdin);
      return 0;
    }
    if (script === postgresFilesScript) {
      // A simulated container never has log files of PostgreSQL.
      if (parameters[1] !== '1') return 0;
      await out('0 0 0 0 \n');
      await Array.fromAsync(inputLines(process));
      return 0;
    }
    // The simulated PostgreSQL has no log file to search for errors.
    if (script === serverErrorsScript) return 0;
    // The simulated network and disks have no fault that only a probe would find.
    if (script === nodeProbeScript) return 0;
    if (script === containerStreamScript) return streamToServer(process, place);
    if (script === countersScript) return answerCounters(process, place);
    if (script === probeScript) return probeCommits(process, place, parameters);
    if (script === connectivityScript) return tryToReach(process, place, parameters.slice(1));
    // No simulated process outlives its session, so there is nothing to end.
    if (script === endScript) return 0;
    if (script.length <= 200) return undefined;
    // Load the bootstrap scripts on demand, because only a bootstrap needs them.
    const {runBootstrapScript} = await import('./bootstrap-scripts.ts');
    return runBootstrapScript(process, place, script);
  };
  return run;
}

/** The output of the report's script: the configuration files of PostgreSQL and pg_autoctl. */
function settingsText(place: ProgramContainer): string {
  const isSetting = (path: string) =>
    path === autoctlFiles.config || /^[^/]+\.conf$/.test(path.slice(dataDirectory.length + 1));
  return [...containerFiles(place)]
    .filter(([path]) => isSetting(path))
    .map(([path, text]) => `== ${path}\n${text}`)
    .join('');
}

/** How often a waiting commit checks for its standby, in simulated milliseconds. */
const pollMs = 20;

/** Simulates the write probe's script: one commit for each input line. A commit waits for a standby, like those of the simulated application. */
async function probeCommits(
  process: SimulatedProcess,
  place: ProgramContainer,
  [, seconds = '3']: readonly string[],
): Promise<number> {
  const output = outputOf(process);
  for await (const request of inputLines(process)) {
    const {exitStatus, text} = await commit(process, place, Number(seconds) * 1000);
    await output.out(`${probeMark} ${request.trim()} ${exitStatus} ${text}\n`);
  }
  return 0;
}

async function commit({signal}: SimulatedProcess, place: ProgramContainer, deadlineMs: number) {
  const {world, host, container} = place;
  const node = world.keeper(host, container)?.nodeName;
  const begin = world.now();
  for (;;) {
    const found = world.postgres(host, container);
    if (!found.ok) return {exitStatus: 2, text: found.error.replaceAll(/\s+/g, ' ')};
    if (found.value.inRecovery || found.value.readOnly) return {exitStatus: 0, text: readOnlyAnswer};
    const isAcknowledged = world.truth().groups.some(({acknowledging}) => acknowledging.includes(node ?? ''));
    const took = world.now() - begin;
    if (isAcknowledged) return {exitStatus: 0, text: `3/5B0 Time: ${(took + 0.8).toFixed(3)} ms`};
    if (took >= deadlineMs || !(await waitFor(world, pollMs, signal)))
      return {exitStatus: 124, text: 'WARNING:  canceling wait for synchronous replication due to user request'};
  }
}

/** Connects the input and output of a process to the monitor's PostgreSQL in the same container, until one side ends. */
async function streamToServer(process: SimulatedProcess, {world, container}: ProgramContainer): Promise<number> {
  const {monitor} = world;
  if (container !== monitor.container || !(monitor.answers() || monitor.recovers())) {
    await outputOf(process).error(`bash: connect: Connection refused\n`);
    return 1;
  }
  await outputOf(process).out(`${streamMark}\n`);
  const [near, far] = duplexPair();
  const over = Promise.withResolvers<void>();
  const end = () => over.resolve();
  for (const stream of [near, far]) stream.on('error', end);
  near.once('close', end).once('end', end);
  process.signal.addEventListener('abort', end);
  process.stdin.once('end', end);
  serveMonitor(world, far);
  process.stdin.pipe(near);
  near.pipe(process.stdout, {end: false});
  await over.promise;
  process.signal.removeEventListener('abort', end);
  process.stdin.unpipe(near);
  near.destroy();
  far.destroy();
  return 0;
}
