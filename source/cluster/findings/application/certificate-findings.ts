import {singleQuoteWord} from '../../../text/quoting.ts';
import type {NodeEvidence} from '../../analysis/evidence.ts';
import {formatLoggedMessage, type NodeClients, recentMessages} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {execCommand} from '../../fixes/exec-command.ts';
import {advice, asConditional, type Fix, fixCommand} from '../../fixes/fix.ts';
import {portOptions} from '../../fixes/psql-command.ts';
import {latest} from '../../sample.ts';

/** Reports clients that reject the primary's TLS certificate. A client sends its reason to the server, which logs it. */
export function certificateFindings(served: NodeClients, now: number): readonly RuleFinding[] {
  const {node, clients} = served;
  const certificate = latest(node.host?.nodeSetup)?.value.certificate;
  const hasExpired = certificate !== undefined && certificate.expiresAt < now;
  const refusal = recentMessages(served, 'certificate').find(({isBeforeReload}) => !isBeforeReload);
  // Port scanners and people sometimes reject a valid certificate, so a few such messages are not a finding.
  if (refusal === undefined || (!hasExpired && !refusal.text.includes('expired') && refusal.lastMinute < 3)) return [];
  const hasLoggedIn = clients.sessions?.some(({newestSeconds}) => newestSeconds < refusal.agoSeconds) === true;
  const isConnected = (clients.sessions ?? []).length > 0;
  return [
    {
      code: 'certificate-expires',
      node: node.name,
      ...obstructs('sessions', hasLoggedIn || (isConnected && !hasExpired) ? 'partial' : 'closed'),
      title: hasExpired
        ? `the TLS certificate of ${node.name} has expired: clients that check it cannot connect`
        : `clients do not accept the TLS certificate of ${node.name}`,
      evidence: [
        formatLoggedMessage(served, refusal),
        ...(certificate === undefined
          ? []
          : [
              `it is from ${certificate.issuer}, and valid until ${new Date(certificate.expiresAt).toISOString().slice(0, 10)}`,
            ]),
      ],
      remedy: !hasExpired
        ? 'Give the clients the certificate of its authority, and look at the clock of their machine. If the certificate file is new, reload the node'
        : certificate.isSelfSigned
          ? renewCertificate(node)
          : 'Put a new certificate in the place of the old one. :explain certificate-expires says how',
    },
  ];
}

/** A fix that renews a self-signed certificate by signing it again with the same key. */
export function renewCertificate(node: NodeEvidence): Fix {
  const setting = (name: string) => `$(${['psql', ...portOptions(node)].join(' ')} -d postgres -XAtc "show ${name}")`;
  const sign = 'openssl x509 -in "$c" -signkey "$k" -days 3650 -out "$c.new" && mv "$c.new" "$c"';
  const script = `cd "$PGDATA" && c=${setting('ssl_cert_file')} k=${setting('ssl_key_file')} && ${sign} && pg_autoctl reload`;
  const command = fixCommand(node.host?.name, `${execCommand(node)} sh -c ${singleQuoteWord(script)}`);
  return advice`Renew it, ${asConditional(command)}. Clients that have a copy of the old one as their sslrootcert need a copy of the new one`;
}
