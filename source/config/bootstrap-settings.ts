import {parseSize} from '../text/size.ts';
import {addressForRule} from './address.ts';
import type {ApplicationDatabase, BootstrapSettings} from './configuration.ts';
import type {BootstrapEntry} from './schema/bootstrap-schema.ts';
import {parseHbaLine} from './schema/hba-line.ts';
import {parameterText} from './schema/server-parameters.ts';

/** The default folder for a cluster's files, if the SSH user may write there. */
export const systemFolder = '/opt/pgaf';

/** The settings that follow from the `bootstrap` section of a cluster. */
export function bootstrapSettings({
  folder,
  locale,
  shmSize,
  automaticRepairs,
  databases,
  memory,
  mounts,
  certificates,
  database: application,
  parameters,
  ...settings
}: BootstrapEntry): BootstrapSettings {
  return {
    ...settings,
    hba: settings.hba.map(parseHbaLine).flatMap(line => (line.kind === 'line' ? line.text : [])),
    parameters: Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, parameterText(value)])),
    ...(folder === undefined ? {} : {folder}),
    ...(locale === undefined ? {} : {locale}),
    ...(shmSize === undefined ? {} : {shmSize: composeSize(shmSize)}),
    ...(automaticRepairs === undefined ? {} : {automaticRepairs}),
    ...(databases === undefined ? {} : {databases: databases.map(applicationDatabase)}),
    ...(memory === undefined ? {} : {memory: composeSize(memory)}),
    ...(mounts === undefined ? {} : {mounts}),
    ...(certificates === undefined ? {} : {certificates}),
    ...(application === undefined ? {} : {database: applicationDatabase(application)}),
  };
}

/** The default is `samenet`, which `describedAccess` limits to the cluster's network. It needs host networking. */
function applicationDatabase({from, ...names}: NonNullable<BootstrapEntry['database']>): ApplicationDatabase {
  return {...names, from: from?.map(addressForRule) ?? ['samenet']};
}

/** A size that every version of Compose reads. One in that notation stays as it is, because a changed Compose file needs new containers. */
function composeSize(text: string): string {
  const short = text.toLowerCase().replace(/ ?([kmg])(?:i?b)?$/, '$1');
  return /^\d+[bkmg]$/.test(short) ? short : `${Math.ceil((parseSize(text) ?? 0) / 1024 ** 2)}m`;
}
