import {chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {routerLoginFile} from '../bootstrap/files/router/router-service.ts';
import {syncFolder, textOfFile} from '../config/state-files.ts';
import {type ApplicationRouter, applicationRouterMark, dockerHost} from '../connect/application-router.ts';
import {poolLines} from '../connect/application-snippet.ts';
import {type ConnectionDetails, otherDriversNote, poolAdvice, routerUrl} from '../connect/connection-details.ts';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';

/** Whether the router in this folder has a pool, which other clients may depend on. */
export function hasPool(folder: string): boolean {
  return textOfFile(join(folder, 'docker-compose.yml')).includes('PGAF_POOL_PORT');
}

/** Writes the files for a router on the application's machine, and returns instructions for the user. A login that the user entered is kept. */
export function writeRouter(
  folder: string,
  {files, router}: ApplicationRouter,
  handover: ConnectionDetails,
): Outcome<{steps: readonly string[]; addresses: readonly string[]}> {
  const login = join(folder, routerLoginFile);
  const keepsLogin = handover.password === undefined && existsSync(login);
  try {
    const [compose, present] = [join(folder, 'docker-compose.yml'), existsSync(folder) ? readdirSync(folder) : []];
    if (present.length > 0 && !(existsSync(compose) && readFileSync(compose, 'utf8').startsWith(applicationRouterMark)))
      return bad('configuration', `${folder} has files that pgaf did not write`, {
        remedy: 'run the command in another directory',
      });
    mkdirSync(folder, {recursive: true});
    for (const [name, text] of files) {
      if (name === routerLoginFile && keepsLogin) continue;
      const path = join(folder, name);
      writeFileSync(`${path}.new`, text, {mode: 0o600, flush: true});
      // The container's user must be able to read all files except the login file, whatever the umask is.
      if (name !== routerLoginFile) chmodSync(`${path}.new`, 0o644);
      renameSync(`${path}.new`, path);
    }
    syncFolder(folder);
  } catch (error) {
    return bad('command-failed', `${folder} cannot be written: ${errorText(error)}`);
  }
  const steps = [
    ...(handover.password !== undefined
      ? []
      : [
          `${keepsLogin ? "Check the application's user and password in" : "Write the application's user and password into"} ${login}. Do not escape any character.`,
        ]),
    `Copy ${folder} to the application's machine, if that is another one.`,
    // An image that an older pgaf has built there has no PgBouncer.
    `In that directory, type: docker compose up -d --force-recreate${router.pool === undefined ? '' : ' --build'}`,
  ];
  const addresses = [
    `Writes  ${routerUrl(handover, '127.0.0.1', router.port)}`,
    `Reads   ${routerUrl(handover, '127.0.0.1', router.readPort)}`,
    ...(router.pool === undefined
      ? []
      : [
          ...poolLines({...handover, password: undefined}, {address: '127.0.0.1', port: router.pool.port}).map(
            (line, index) => `${index === 0 ? 'Pool' : '    '}    ${line}`,
          ),
          ...poolAdvice(router.port).map(line => `        ${line}`),
          `        this pool knows only the role in ${routerLoginFile}: other roles use port ${router.port}`,
        ]),
    `        ${otherDriversNote}${router.pool === undefined ? '' : ' [--pool]'}`,
    `        in a Docker container: ${dockerHost.address} in place of 127.0.0.1`,
  ];
  const wrote = `Wrote a router into ${folder}. The cluster was not changed.`;
  const again = 'Do this again after a node is added or moved, or the password has changed.';
  const onVm =
    handover.routers.length === 0
      ? []
      : ['On a VM of the cluster, use the router that runs there: see docs/router.md.'];
  return good({steps: [wrote, ...steps.map((step, index) => `${index + 1}. ${step}`), again, ...onVm], addresses});
}
