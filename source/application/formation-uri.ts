import type {DatabaseAddress} from '../bootstrap/files/application.ts';

/** What the monitor says in the connection string of a formation, which names every node. */
export type FormationUri = {
  nodes: DatabaseAddress['nodes'];
  database: string;
  sslMode: string | undefined;
  /** A path in the container of the monitor. */
  rootCertificate: string | undefined;
};

export function parseFormationUri(uri: string): FormationUri | undefined {
  const [, hosts, database, query = ''] = /^postgres(?:ql)?:\/\/([^/@]+)\/([^?]+)(?:\?(.*))?$/.exec(uri) ?? [];
  if (hosts === undefined || database === undefined) return undefined;
  const parameters = new URLSearchParams(query);
  return {
    nodes: hosts.split(',').flatMap(host => {
      const [, address, port] = /^\[?([^\]]+?)\]?:(\d+)$/.exec(host) ?? [];
      return address === undefined ? [] : [{address, port: Number(port)}];
    }),
    database,
    sslMode: parameters.get('sslmode') ?? undefined,
    rootCertificate: parameters.get('sslrootcert') ?? undefined,
  };
}
