import {createHash} from 'node:crypto';
import {once} from 'node:events';
import {mkdirSync, rmSync} from 'node:fs';
import {connect, createServer} from 'node:net';
import {dirname, join} from 'node:path';
import {text} from 'node:stream/consumers';
import * as z from 'zod';
import type {AlertingSetup} from '../cluster/snapshot.ts';
import {errorText} from '../outcome/outcome.ts';
import {withinMs} from '../scheduling/timer.ts';
import {parseJson} from '../text/json.ts';

/** The result of claiming a cluster for this `pgaf serve`. `unknown` means that the state folder allows no claim, so the watch runs without one. */
export type ClusterClaim =
  {kind: 'held'; release(): void} | {kind: 'taken'; by: string} | {kind: 'unknown'; why: string};

/** The longest path of a socket on macOS. Linux allows a few more bytes. */
const longestPath = 103;
const answerMs = 2000;

function socketOf(stateFolder: string, cluster: string): string {
  return join(stateFolder, 'serve', `${createHash('sha256').update(cluster).digest('hex').slice(0, 12)}.sock`);
}

/**
 * Keeps a second `pgaf serve` from watching a cluster with the same state folder, which would send every alert twice. The claim is a listening socket, so it
 * ends with its process, however that ends. It answers with the ID of the process, and with `alerting` as JSON on a second line.
 */
export async function claimCluster(
  stateFolder: string,
  cluster: string,
  alerting: () => AlertingSetup | undefined = () => undefined,
): Promise<ClusterClaim> {
  const path = socketOf(stateFolder, cluster);
  if (Buffer.byteLength(path) > longestPath) return {kind: 'unknown', why: `the path ${path} is too long`};
  const server = createServer(socket =>
    socket.on('error', () => undefined).end(`${process.pid}\n${JSON.stringify(alerting() ?? null)}`),
  ).unref();
  const listen = () => once(server.listen(path), 'listening');
  try {
    mkdirSync(dirname(path), {recursive: true, mode: 0o700});
    try {
      await listen();
    } catch {
      const by = await claimant(stateFolder, cluster);
      if (by !== undefined) return {kind: 'taken', by};
      // A process that was killed has left its socket behind.
      rmSync(path, {force: true});
      await listen();
    }
    return {kind: 'held', release: () => void server.close()};
  } catch (error) {
    return {kind: 'unknown', why: errorText(error)};
  }
}

/** The ID of the process that watches a cluster, or `?` if that process does not answer. Undefined if no process watches the cluster. */
export async function claimant(stateFolder: string, cluster: string): Promise<string | undefined> {
  return (await answerOfClaimant(stateFolder, cluster))?.split('\n')[0];
}

const alertingSchema = z.object({
  hasNoReceiver: z.literal(true).optional(),
  failingReceivers: z.array(z.object({name: z.string(), why: z.string()})).optional(),
});

/** What the process that watches a cluster says about its receivers. Undefined if there is no such process, or if it says nothing. */
export async function alertingOfClaimant(stateFolder: string, cluster: string): Promise<AlertingSetup | undefined> {
  const line = (await answerOfClaimant(stateFolder, cluster))?.split('\n')[1];
  return alertingSchema.safeParse(parseJson(line ?? '')).data;
}

async function answerOfClaimant(stateFolder: string, cluster: string): Promise<string | undefined> {
  const socket = connect(socketOf(stateFolder, cluster));
  try {
    return (await withinMs(text(socket), answerMs)) ?? '?';
  } catch {
    return undefined;
  } finally {
    socket.destroy();
  }
}
