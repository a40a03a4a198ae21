import pg from 'pg';

/** One node of a connection string, as the client library wants it. */
export type ApplicationNode = {host: string; port: number; user: string; password: string; database: string};

/** The nodes that a lab's connection string names. pg supports one host per connection string; libpq, which most applications use, accepts several. */
export function nodesIn(connectionString: string): readonly ApplicationNode[] {
  const parts = /^postgres:\/\/(\w+):([^@]+)@([^/]+)\/(\w+)\?target_session_attrs=read-write$/.exec(connectionString);
  if (parts === null) throw new Error(`not a connection string of a lab: ${connectionString}`);
  const [, user = '', password = '', nodes = '', database = ''] = parts;
  return nodes.split(',').map(node => {
    const [host = '', port = ''] = node.split(':');
    return {host, port: Number(port), user, password, database};
  });
}

/** `connectMs` and `queryMs` are deadlines. `complain` receives later errors of the connection. */
type ClientOptions = {connectMs: number; queryMs?: number; complain: (error: unknown) => void};

/** Connects by TLS where the server has it, as libpq does by default. */
export async function connectTo(node: ApplicationNode, options: ClientOptions, tls = true): Promise<pg.Client> {
  const client = new pg.Client({
    ...{...node, ssl: tls && {rejectUnauthorized: false}, connectionTimeoutMillis: options.connectMs},
    ...(options.queryMs === undefined ? {} : {query_timeout: options.queryMs}),
  });
  client.on('error', options.complain);
  try {
    await client.connect();
    return client;
  } catch (error) {
    client.end().catch(options.complain);
    if (tls && /does not support SSL/.test(String(error))) return connectTo(node, options, false);
    throw error;
  }
}
