import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {parse} from 'yaml';
import {composeFile} from '../../../source/bootstrap/files/compose-file.ts';
import {sharedLab} from '../../lab/shared-lab.ts';
import {orders} from '../fixtures.ts';
import {hardNames} from './unsafe-values.ts';

const lab = await sharedLab();
const names = ['pay$day', ...(await fc.sample(hardNames, {seed: 5, numRuns: 12}))];

/** This script runs in a node's container. It passes each argument once through psql, and once through pg_autoctl's configuration. */
const carry = `
export XDG_CONFIG_HOME=$(mktemp -d)
trap 'rm -rf "$XDG_CONFIG_HOME"' EXIT
cp -r "$HOME/.config/pg_autoctl" "$XDG_CONFIG_HOME/"
for name do
  echo "select :'name'" | psql -XAtq -d postgres -v "name=$name"
  pg_autoctl config set pg_autoctl.formation "$name" >/dev/null 2>&1
  pg_autoctl config get pg_autoctl.formation 2>/dev/null
done`;

test('names with special characters arrive unchanged through Compose, the shell, psql and pg_autoctl', async () => {
  const files = names.map(formation => composeFile({...orders, formation}, 'vm1'));
  const script = `
    folder=$(mktemp -d); trap 'rm -rf "$folder"' EXIT; cd "$folder"; touch gate.sh
    if docker compose version >/dev/null 2>&1; then compose='docker compose'; else compose=docker-compose; fi
    for file do printf %s "$file" >docker-compose.yml; $compose -p carried config || exit 1; echo '# end'; done`;
  const read = await lab.exec('vm1', ['sh', '-c', script, 'carried', ...files], {timeout: 240_000});
  expect(read.stderr).not.toContain('rror');
  const documents = read.stdout.split('# end\n').slice(0, -1);
  // Compose prints a Compose file again. Version 1 prints YAML 1.1, where `1e3` is a string.
  const inside = documents.map(text =>
    parse(text, {schema: 'failsafe'}).services.pg_node1.environment.PGAF_FORMATION.replaceAll('$$', '$'),
  );
  expect(inside).toEqual(names);
  const carried = await lab.dockerExec('vm1', 'pg_node1', ['sh', '-c', carry, 'carry', ...inside], {timeout: 120_000});
  expect(carried.stdout.trimEnd().split('\n')).toEqual(names.flatMap(name => [name, name]));
}, 400_000);
