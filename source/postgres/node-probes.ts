import type {NodeProbes, PeerFailure, ProbePlan} from '../cluster/readings/machine/node-probes.ts';
import {dataScript} from '../docker/data/data-directory.ts';
import {programText} from '../programs/program-text.ts';

/** Tries a write of 4 kB to the volume, and a new connection and a message of 10 kB to each peer. It ends within 8 s, and leaves nothing behind. */
export const nodeProbeScript = `${dataScript}\n${programText('readings/probe-node.sh').trim()}`;

export function probeArgv({triesWrite, peers}: ProbePlan): readonly string[] {
  const targets = peers.map(({address, port}) => `${address} ${port}`);
  return ['sh', '-c', nodeProbeScript, 'probe', triesWrite ? 'write' : '-', ...targets];
}

/** A full disk and a wrong owner have findings of their own. */
const storageErrors = /Read-only file system|Input\/output error|Disk quota exceeded|Structure needs cleaning/;
/** A refusal may come from a server that restarts, and the log of the node explains it. */
const networkErrors = /No route to host|Network is unreachable|Connection timed out/;

/** Undefined if the script did not run to its end. */
export function parseProbes({peers}: ProbePlan, output: string): NodeProbes | undefined {
  if (!/^pgaf_probed$/m.test(output)) return undefined;
  const writeError = storageErrors.exec(/^pgaf_write [1-9]\d* (.*)$/m.exec(output)?.[1] ?? '')?.[0];
  const failures = peers.flatMap((peer, number): readonly PeerFailure[] => {
    const [, fault, text = ''] = new RegExp(`^pgaf_peer ${number} (large|connect) ?(.*)$`, 'm').exec(output) ?? [];
    if (fault === 'large') return [{...peer, fault: 'large-packets'}];
    const error = text === '' ? 'timed out' : networkErrors.exec(text)?.[0];
    return fault === undefined || error === undefined ? [] : [{...peer, fault: 'no-connection', error}];
  });
  return {...(writeError !== undefined && {writeError}), peers: failures};
}
