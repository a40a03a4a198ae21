import * as z from 'zod';
import type {HostConfiguration} from '../../../config/configuration.ts';
import type {Outcome} from '../../../outcome/outcome.ts';
import type {CommandResult, HostConnection} from '../../../ssh/host-connection.ts';
import {parseJson} from '../../../text/json.ts';
import {architecturesIn, isLocalRegistry, type RegistryAnswer, refusedAnswer, registryOf} from './registry-answer.ts';

/** The deadline for a request to a registry. Listing the architectures of an image takes dozens of round trips. */
const deadlineMs = 20_000;

const daemonInfo = z.object({
  HttpProxy: z.string().nullish(),
  HttpsProxy: z.string().nullish(),
  RegistryConfig: z.object({
    Mirrors: z.array(z.string()).nullish(),
    IndexConfigs: z.record(z.string(), z.object({Secure: z.boolean()})),
  }),
});

/** Asks the registry whether a host can pull an image, without pulling it. The request runs on that host. */
export async function askRegistry(
  image: string,
  {name: host, docker}: Pick<HostConfiguration, 'name' | 'docker'>,
  connection: HostConnection,
): Promise<RegistryAnswer> {
  const run = (...words: readonly string[]) => connection.run([...docker, ...words], {deadlineMs});
  const inspect = (...more: readonly string[]) => run('manifest', 'inspect', '--verbose', ...more, image);
  const first = await inspect();
  const manifests = outputOf(first);
  if (manifests !== undefined) return hasIt(manifests);
  const [info, version] = await Promise.all([
    run('info', '--format', '{{json .}}'),
    run('version', '--format', '{{.Client.Version}}'),
  ]);
  const daemon = daemonInfo.safeParse(parseJson(outputOf(info) ?? '')).data;
  const registry = registryOf(image);
  const allowsPlain =
    registry !== undefined &&
    (isLocalRegistry(registry) || daemon?.RegistryConfig.IndexConfigs[registry]?.Secure === false);
  const last = allowsPlain && first.ok ? await inspect('--insecure') : first;
  const plainManifests = outputOf(last);
  if (plainManifests !== undefined) return hasIt(plainManifests);
  const mirrors = registry === undefined ? daemon?.RegistryConfig.Mirrors : undefined;
  return refusedAnswer(last.ok ? last.value.stderr : last.problem.message, {
    image,
    host,
    clientVersion: outputOf(version)?.trim() ?? '',
    hasOwnWay: [daemon?.HttpProxy, daemon?.HttpsProxy, mirrors?.[0]].some(Boolean),
  });
}

function hasIt(manifests: string): RegistryAnswer {
  return {kind: 'has-it', architectures: architecturesIn(manifests)};
}

function outputOf(answer: Outcome<CommandResult>): string | undefined {
  return answer.ok && answer.value.exitCode === 0 ? answer.value.stdout : undefined;
}
