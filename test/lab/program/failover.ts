import {readFileSync, writeFileSync} from 'node:fs';
import {parseDocument} from 'yaml';
import type {FailoverChoice} from '../../../source/config/schema/failover-schema.ts';
import {type Lab, planOf} from '../lab.ts';
import {makeCluster} from './bootstrap.ts';

/** Writes `bootstrap.failover` into the configuration of a lab, or removes it, and runs `pgaf bootstrap`. */
export async function setFailover(lab: Lab, failover: FailoverChoice | undefined): Promise<void> {
  const file = parseDocument(readFileSync(lab.configFile, 'utf8'));
  const key = ['clusters', 0, 'bootstrap', 'failover'];
  if (failover === undefined) file.deleteIn(key);
  else file.setIn(key, failover);
  writeFileSync(lab.configFile, file.toString());
  await makeCluster(planOf(lab.name));
}
