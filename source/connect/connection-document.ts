import {urlVariables} from '../bootstrap/files/application.ts';
import type {KnownBackup} from '../cluster/readings/backups/backup-readings.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {type ConnectionDetails, routerUrl, urlsOf, withoutBinding} from './connection-details.ts';
import {loginTestCommand} from './connection-text.ts';

/** The output of `pgaf connect --json`. Programs rely on these field names, so they must not change. */
export function connectionDocument(
  configuration: ClusterConfiguration,
  handover: ConnectionDetails,
  showPassword: boolean,
  newest?: KnownBackup,
) {
  const {nodes, database, user, sslMode, certificate, file, password, data, notes} = handover;
  const {writes, reads} = urlsOf(handover, showPassword ? password : undefined);
  return {
    cluster: configuration.name,
    formation: configuration.formation,
    writes,
    reads,
    readsWithLibpq16: `${reads}&load_balance_hosts=random`,
    routers: handover.routers.map(({address, port, readPort, poolPort}) => ({
      writes: routerUrl(handover, address, port, showPassword ? password : undefined),
      reads: routerUrl(handover, address, readPort, showPassword ? password : undefined),
      ...(poolPort !== undefined && {
        pool: routerUrl(withoutBinding(handover), address, poolPort, showPassword ? password : undefined),
      }),
    })),
    database,
    user: user ?? null,
    sslMode,
    certificate: certificate !== undefined && 'text' in certificate ? certificate.text : null,
    nodes,
    tryCommand: loginTestCommand(configuration, handover),
    passwordKnown: password !== undefined,
    ...(showPassword ? {password: password ?? null} : {}),
    variables: file === undefined ? null : {...file, ...urlVariables},
    data: data.map(({host, container, storage}) => ({
      host,
      container,
      pgdata: storage?.pgdata ?? null,
      volume: storage?.place !== undefined && 'volume' in storage.place ? storage.place.volume : null,
      folder: storage?.place !== undefined && 'folder' in storage.place ? storage.place.folder : null,
    })),
    lastBackup: newest === undefined ? null : {at: new Date(newest.at).toISOString(), place: newest.place},
    notes,
  };
}
