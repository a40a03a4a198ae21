import {parametersQuery} from '../../postgres/setup/node-parameters.ts';

const restarts = {context: 'postmaster', file: 'postgresql.conf'};
const truth = {type: 'bool', written: 'on'};

const parameters = [
  {name: 'autovacuum', ...truth, description: 'Starts the autovacuum subprocess.'},
  {name: 'fsync', ...truth, description: 'Forces synchronization of updates to disk.'},
  {name: 'jit', ...truth, description: 'Allow JIT compilation.'},
  {name: 'max_connections', ...restarts, written: '100', description: 'Sets the maximum number of connections.'},
  {name: 'shared_buffers', ...restarts, written: '128MB', description: 'Sets the number of shared memory buffers.'},
  {name: 'statement_timeout', written: '0', description: 'Sets the maximum allowed duration of any statement.'},
  {name: 'timezone', written: 'UTC', description: 'Sets the time zone for displaying and interpreting time stamps.'},
  {name: 'work_mem', written: '4MB', description: 'Sets the maximum memory to be used for query workspaces.'},
];

/** Every simulated server has the same few parameters. Undefined for any other statement. */
export function answerOnParameters(statement: string): readonly string[] | undefined {
  return `${statement};` === parametersQuery ? parameters.map(each => JSON.stringify(each)) : undefined;
}
