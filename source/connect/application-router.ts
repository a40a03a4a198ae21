import {builtImageNamed} from '../bootstrap/files/built-image.ts';
import {composeText} from '../bootstrap/files/compose-file.ts';
import {projectName} from '../bootstrap/files/compose-project.ts';
import {loginScript, withMountedLogin} from '../bootstrap/files/router/login-script.ts';
import {certificateFileName} from '../bootstrap/files/router/pool-files.ts';
import {routerDockerfile, routerImage} from '../bootstrap/files/router/router-image.ts';
import {
  type RoutedNode,
  type Router,
  routerFiles,
  routerLogin,
  routerLoginFile,
  routerService,
} from '../bootstrap/files/router/router-service.ts';
import type {MonitorReading} from '../cluster/servers/monitor-reading.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {usualPool, usualRouterPorts} from '../config/router-settings.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {anyUser, type ConnectionDetails} from './connection-details.ts';

/** The first words of the Compose file. They show that pgaf wrote the folder, and may overwrite it. */
export const applicationRouterMark = '# A router for the application, written by `pgaf connect --router`';

/** The address at which containers reach their machine, and the networks that they come from. Both are the defaults of Docker. */
export const dockerHost = {address: '172.17.0.1', networks: ['172.16.0.0/12', '192.168.0.0/16']} as const;

/** The folder of `pgaf connect --router`, in the working directory. */
export function routerFolder(cluster: string): string {
  return `${projectName(cluster) || 'pgaf'}-router`;
}

/** The router for the application's own machine: its files by name, and where it listens. Its health check logs in as the application. */
export type ApplicationRouter = {files: ReadonlyMap<string, string>; router: Router};

export function applicationRouter(
  {name, bootstrap}: ClusterConfiguration,
  {nodes: places, database, user = anyUser, password = '', sslMode, bindsChannel, certificate, file}: ConnectionDetails,
  monitor: MonitorReading | undefined,
  wantsPool = false,
): Outcome<ApplicationRouter> {
  // Accept only plain addresses, because they come from the monitor and are written into HAProxy's configuration and a shell file.
  const odd = places.find(({address}) => !/^[\w:][\w.:-]*$/.test(address));
  if (odd !== undefined) return bad('configuration', `a router cannot use the address ${JSON.stringify(odd.address)}`);
  if (!/^[\w.@-]+$/.test(database + user))
    return bad('configuration', `a router cannot log in to the database ${JSON.stringify(database)}`, {
      remedy: 'choose another one for its check: `pgaf connect --router --database NAME`',
    });
  const names = places.map(
    ({address, port}) => monitor?.nodes.find(row => row.host === address && row.port === port)?.name,
  );
  const areUsable = names.every((each, index) => /^\w[\w.-]*$/.test(each ?? '') && names.indexOf(each) === index);
  const nodes = places.map(
    (place, index): RoutedNode => ({...place, name: (areUsable && names[index]) || `node${index + 1}`, way: 'direct'}),
  );
  const {port, readPort, pool: settings = wantsPool ? usualPool : undefined} = bootstrap.router ?? usualRouterPorts;
  const isVerified = sslMode.startsWith('verify');
  if (settings !== undefined && isVerified)
    return bad(
      'configuration',
      `a pool has only a self-signed certificate, which clients with sslmode=${sslMode} refuse`,
      {remedy: 'leave out --pool'},
    );
  const shared = certificate !== undefined && 'text' in certificate ? certificate.text : undefined;
  const pool = settings && {
    ...settings,
    usesTls: sslMode === 'require',
    looksUpRoles: false,
    hasCertificateFile: shared !== undefined,
  };
  const router = {
    port,
    readPort,
    listens: '127.0.0.1',
    alsoListens: dockerHost.address,
    admits: ['127.0.0.0/8', ...dockerHost.networks],
    nodes,
    ...(pool && {pool}),
  };
  const image = bootstrap.router?.image;
  const isBuilt = image === undefined || image === routerImage || builtImageNamed(image) !== undefined;
  const service = {
    ...(isBuilt ? {build: {context: '.', network: 'host'}} : {image}),
    ...withMountedLogin(routerService(router, `${projectName(name) || 'pgaf'}_local_router`)),
  };
  const files = new Map([
    ['docker-compose.yml', `${applicationRouterMark}.\n${composeText({services: {router: service}})}`],
    ...(isBuilt
      ? ([
          ['Dockerfile', routerDockerfile],
          ['.dockerignore', '*\n'],
        ] as const)
      : []),
    ...routerFiles(router),
    ['login.sh', loginScript],
    ...(shared === undefined ? [] : [[certificateFileName, shared] as const]),
    // The router has no copy of a custom authority's certificate. The application verifies that itself.
    [
      routerLoginFile,
      routerLogin({
        database,
        user,
        password,
        sslMode: isVerified ? 'require' : sslMode,
        bindsChannel: bindsChannel || (isVerified && file !== undefined),
      }),
    ],
  ]);
  return good({files, router});
}
