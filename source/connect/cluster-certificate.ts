import {X509Certificate} from 'node:crypto';
import {sharesCertificate} from '../cluster/readings/containers/start-script-revision.ts';
import {parseStartScriptRevision, startScriptRevisionLine} from '../docker/pg-autoctl/start-script-facts.ts';

/** Prints the revision of a node's start script, and its self-signed certificate. */
export const certificateScript = `${startScriptRevisionLine}\ncat "$PGDATA/server.crt"`;

/** `isShared`: the node's start script keeps the certificate equal to that of the primary. */
export type NodeCertificate = {text: string; expiresAt: number; isShared: boolean};

/** Undefined unless the output has a self-signed certificate. */
export function parseNodeCertificate(output: string): NodeCertificate | undefined {
  const {gateRevision} = parseStartScriptRevision(output);
  try {
    const certificate = new X509Certificate(output.slice(output.indexOf('-----BEGIN CERTIFICATE-----')));
    if (certificate.issuer !== certificate.subject) return undefined;
    const isShared = sharesCertificate(gateRevision);
    return {text: certificate.toString(), expiresAt: certificate.validToDate.getTime(), isShared};
  } catch {
    return undefined;
  }
}

/** The certificate that clients may rely on, or why there is none. */
export type ClusterCertificate = {text: string} | {lack: string};

const yearMs = 366 * 86_400_000;

/** A client with a copy refuses every other certificate. So it gets one only if neither a failover nor a near expiry would lock it out. */
export function clusterCertificate(shown: readonly NodeCertificate[], now: number): ClusterCertificate {
  const [first] = shown;
  if (first === undefined) return {lack: 'pgaf could read no self-signed certificate of a node'};
  if (shown.some(({isShared}) => !isShared))
    return {lack: 'the nodes share no certificate yet. Type `pgaf apply --rolling`, then this command again'};
  if (shown.some(({text}) => text !== first.text))
    return {lack: "a standby does not have the primary's certificate yet. Type this command again in a minute"};
  if (first.expiresAt - now < yearMs)
    return {lack: 'its certificate expires within a year. `pgaf explain certificate-expires` says how to renew it'};
  return {text: first.text};
}
