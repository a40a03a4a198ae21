import {diskScript} from '../../docker/container-disk.ts';
import {ownerScript} from '../../docker/container-owner.ts';
import {identityScript} from '../../docker/node-identity.ts';
import {postgresFilesScript} from '../../logs/scripts/postgres-files.ts';
import {containerStreamScript} from '../../monitor/connection/container-stream.ts';
import {diskMark, nodeLookScript} from '../../postgres/node-look.ts';
import {ownerMark} from '../../postgres/owner-only.ts';
import {psqlScript} from '../../postgres/postgres.ts';
import {probeScript} from '../../postgres/probe-script.ts';
import {serverErrorsScript} from '../../postgres/server-errors.ts';
import {setupScript} from '../../postgres/setup/setup-script.ts';
import {psqlSessionScript, shellScript} from '../../session/container-session.ts';
import {endScript} from '../../session/end-remains.ts';
import {reachScript} from '../../triage/sources/reach-script.ts';
import {settingsScript} from '../../triage/sources/settings-script.ts';
import {identityLine, identityOf} from '../model/identity.ts';
import {autoctlFiles, containerFiles} from '../model/machines/container-files.ts';
import {checksText, spaceText} from '../model/machines/disk-reading.ts';
import {dataDirectory, userId} from '../model/machines/places.ts';
import type {ContainerPlace, ContainerPrograms} from '../model/machines/program.ts';
import {setupText} from '../model/setup-text.ts';
import {afterFirstLine, takeLines} from '../shell/input.ts';
import {outputOf} from '../shell/output.ts';
import {createShell, type ScriptRunner, type ShellPrompt} from '../shell/shell.ts';
import {probeCommits} from './probe.ts';
import {containerPrompt, roleWord} from './prompts.ts';
import {tryToReach} from './reach.ts';
import {streamToServer} from './server-stream.ts';

/** Runs the scripts that the console sends into containers. The simulated shell understands simple commands only. */
export function consoleScripts(programs: ContainerPrograms): ScriptRunner {
  const run: ScriptRunner = async (process, place, script, parameters) => {
    const {out} = outputOf(process);
    const start = (argv: readonly [string, ...string[]], environment = process.environment) =>
      programs(argv[0])?.({...process, environment, argv}, place);
    const runsAs = process.user?.id ?? userId;
    if (script === ownerScript) {
      await out(`${runsAs} ${userId} ${process.environment.PGDATA || dataDirectory}\n`);
      return 0;
    }
    if (script === diskScript) {
      const plain = `df -Pk "$PGDATA" "$PGDATA/pg_wal/"; du -sk "$PGDATA/pg_wal/" "$PGDATA/log/"; true`;
      const environment = {...process.environment, PGDATA: process.environment.PGDATA || dataDirectory};
      const status = await start(['sh', '-c', plain], environment);
      await out(checksText(place.world, place.host, place.container));
      return status;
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
      await out(spaceText(place.world, place.host));
      return start(['psql', ...parameters.slice(1)]);
    }
    if (script === setupScript) {
      await out(setupText(place.world, place.host, place.container));
      return 0;
    }
    if (script === nodeLookScript) {
      const status = await run({...process, stdin: afterFirstLine(process.stdin)}, place, psqlScript, parameters);
      await out(`${diskMark}\n`);
      await run(process, place, diskScript, []);
      await run(process, place, setupScript, []);
      return status;
    }
    if (script === psqlSessionScript) {
      const PGDATABASE = process.environment.PGDATABASE || 'postgres';
      return start(['psql', ...parameters.slice(1)], {...process.environment, PGDATABASE});
    }
    if (script === shellScript) {
      const prompt: ShellPrompt = (...given) =>
        `[${parameters[1] ?? ''} ${roleWord(place)}] ${containerPrompt(...given)}`;
      return createShell(programs, prompt)({...process, argv: ['bash']}, place);
    }
    if (script === postgresFilesScript) {
      // A simulated container never has log files of PostgreSQL.
      if (parameters[1] !== '1') return 0;
      await out('0 0 0 0 \n');
      await takeLines(process, outputOf(process), () => undefined);
      return 0;
    }
    // PostgreSQL has no log of its own here.
    if (script === serverErrorsScript) return 0;
    if (script === containerStreamScript) return streamToServer(process, place);
    if (script === probeScript) return probeCommits(process, place, parameters);
    if (script === reachScript) return tryToReach(process, place, parameters.slice(1));
    // Nothing outlives its session here.
    if (script === endScript) return 0;
    if (script.length <= 200) return undefined;
    // Only who runs a bootstrap pays for loading what its scripts mean.
    const {runBootstrapScript} = await import('./bootstrap-scripts.ts');
    return runBootstrapScript(process, place, script);
  };
  return run;
}

/** What the script of a report prints: the files with the settings of PostgreSQL and pg_autoctl. */
function settingsText(place: ContainerPlace): string {
  const isSetting = (path: string) =>
    path === autoctlFiles.config || /^[^/]+\.conf$/.test(path.slice(dataDirectory.length + 1));
  return [...containerFiles(place)]
    .filter(([path]) => isSetting(path))
    .map(([path, text]) => `== ${path}\n${text}`)
    .join('');
}
