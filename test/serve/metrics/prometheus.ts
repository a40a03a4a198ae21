import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {onTestFinished} from 'vitest';
import {stringify} from 'yaml';
import {z} from 'zod';
import {freePort} from '../../free-port.ts';
import {repositoryDirectory} from '../../lab/places.ts';
import {waitUntil} from '../../lab/wait.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';

export const rulesFile = join(repositoryDirectory, 'config/prometheus-rules.yaml');

const answer = z.object({data: z.object({result: z.array(z.object({metric: z.record(z.string(), z.string())}))})});

/** Starts a Prometheus on loopback that scrapes `target` and has pgaf's rules. The returned function lists the labels of a query's results. */
export async function startPrometheus(
  target: URL,
): Promise<(query: string) => Promise<readonly Record<string, string>[]>> {
  const folder = temporaryFolder();
  const file = join(folder, 'prometheus.yml');
  const job = {job_name: 'pgaf', scrape_interval: '5s', static_configs: [{targets: [target.host]}]};
  writeFileSync(file, stringify({rule_files: [rulesFile], scrape_configs: [job]}));
  const address = `127.0.0.1:${await freePort()}`;
  const options = [`--config.file=${file}`, `--storage.tsdb.path=${folder}/data`, `--web.listen-address=${address}`];
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', 'prometheus', ...options], {stdio: 'ignore'});
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
  });
  await waitUntil('Prometheus is ready', 60_000, () =>
    fetch(`http://${address}/-/ready`).then(
      ({ok}) => ok,
      () => false,
    ),
  );
  return async query => {
    const response = await fetch(`http://${address}/api/v1/query?${new URLSearchParams({query})}`);
    return answer.parse(await response.json()).data.result.map(({metric}) => metric);
  };
}
