import {duration} from '../../text/duration.ts';
import {size} from '../../text/size.ts';
import type {Evidence} from '../analysis/evidence.ts';
import type {RuleFinding} from '../assessment.ts';
import {sharesCertificate} from '../readings/containers/start-script-revision.ts';
import {latest} from '../sample.ts';
import type {DiskReading, HostSnapshot} from '../snapshot.ts';
import {renewCertificate} from './application/certificate-findings.ts';
import {versionFindings} from './version-findings.ts';

/** At this size, pgaf advises deleting old rows from the monitor's event table. */
const large = {rows: 1_000_000, bytes: 1024 ** 3};
/** How many days before its expiry a certificate gets a finding, and when that finding becomes urgent. */
const expiry = {soon: 30, urgent: 7};
const day = 86_400;

/** Reports risks that do no harm today but make the next incident worse. Only an expiring certificate that clients check lowers the verdict. */
export function latentRiskFindings(evidence: Evidence): readonly RuleFinding[] {
  const {hosts} = evidence.snapshot;
  const all = hosts.flatMap(host => containersOf(evidence, host));
  return [
    ...all.flatMap(each => certificate(evidence, each)),
    ...all.flatMap(lostState),
    ...all.flatMap(keptPidfile),

    ...eventTable(evidence),
    ...versionFindings(evidence),
  ];
}

/** A container of the cluster, with what the last reading of it has shown. */
type RiskInput = {
  /** The name for messages: a node's name such as `pg_node1`, or `the monitor`. */
  name: string;
  node: string | null;
  host: HostSnapshot;
  reading: DiskReading;
  /** The TLS certificate, preferably from the setup reading, because that reading notices every change of the file in any location. */
  certificate: DiskReading['certificate'];
  isDown: boolean;
  /** Whether the node is the primary, so that recreating its container stops writes. */
  isPrimary: boolean;
};

function containersOf(evidence: Evidence, host: HostSnapshot): readonly RiskInput[] {
  const node = evidence.nodeOn(host);
  const containers = latest(host.containers)?.value ?? [];
  const isDown = (name: string | undefined) => containers.some(each => each.name === name && each.state !== 'running');
  const [ofNode, ofMonitor] = [latest(host.nodeDisk)?.value, latest(host.monitorDisk)?.value];
  return [
    ...(node === undefined || ofNode === undefined
      ? []
      : [
          {
            name: node.name,
            node: node.name,
            host,
            reading: ofNode,
            certificate: latest(host.nodeSetup)?.value.certificate ?? ofNode.certificate,
            isDown: isDown(host.node?.container),
            isPrimary: node.postgres?.inRecovery === false,
          },
        ]),
    ...(ofMonitor === undefined
      ? []
      : [
          {
            name: 'the monitor',
            node: null,
            host,
            reading: ofMonitor,
            certificate: latest(host.monitorSetup)?.value.certificate ?? ofMonitor.certificate,
            isDown: isDown(host.monitor?.container),
            isPrimary: false,
          },
        ]),
  ];
}

/** R16: pg_autoctl's state is not on a volume. A recreated container, for example with a new image, would not know its cluster. */
function lostState({name, node, host, reading}: RiskInput): readonly RuleFinding[] {
  if (reading.keepsState !== false) return [];
  return [
    {
      code: 'R16',
      kind: 'state-in-container',
      severity: 'info',
      node,
      title: `pg_autoctl of ${name} keeps its configuration in the container, not on a volume`,
      evidence: [`a new container on ${host.name} would not find the cluster`],
      remedy:
        'Do not create the container again, and do not change its image. First copy its home directory to a volume, and mount it there',
    },
  ];
}

/** Warns in advance of R36: pg_autoctl's pidfile is on a disk, so it would survive a power cut and block the next start. */
function keptPidfile({name, node, host, reading, isDown, isPrimary}: RiskInput): readonly RuleFinding[] {
  if (reading.keepsPidfile !== true || isDown) return [];
  const order = reading.keepsState === false ? ', but only after its home directory is on a volume' : '';
  return [
    {
      code: 'R36',
      severity: 'info',
      node,
      title: `after a power cut of ${host.name}, pg_autoctl of ${name} may not start`,
      evidence: ['/tmp of its container is on a disk, and keeps the pidfile'],
      remedy: `Add \`tmpfs: /tmp\` to its service in the Compose file. This takes effect when the container is created again${order}${isPrimary ? `. Do not do that while ${name} is the primary: writes would stop` : ''}`,
    },
  ];
}

/** R53: the monitor's event table has grown large. */
function eventTable({monitor}: Evidence): readonly RuleFinding[] {
  const table = monitor?.reading.eventTable;
  if (monitor?.current !== true || table === undefined) return [];
  if (table.rows < large.rows && table.bytes < large.bytes) return [];
  return [
    {
      code: 'R53',
      severity: 'info',
      node: null,
      title: `the monitor keeps about ${Math.round(table.rows / 1000)} thousand events, in ${size(table.bytes)}`,
      evidence: ['pg_auto_failover deletes none of them'],
      remedy: ':explain R53 shows how to delete old ones',
    },
  ];
}

/** Reports a TLS certificate that expires soon. Clients check a self-signed one only if `pgaf connect` has given them a copy. */
function certificate(evidence: Evidence, input: RiskInput): readonly RuleFinding[] {
  const {name, node, host, reading, isPrimary, certificate: shown} = input;
  if (shown === undefined) return [];
  const {expiresAt, isSelfSigned} = shown;
  const left = (expiresAt - evidence.now) / 1000;
  if (left > expiry.soon * day) return [];
  const isShared = isSelfSigned && node !== null && sharesCertificate(reading.gateRevision);
  // A standby takes the certificate of its primary.
  if (isShared && !isPrimary) return [];
  const sharing = isShared ? evidence.nodeOn(host) : undefined;
  return [
    {
      code: 'certificate-expires',
      kind: 'expiry-date',
      // Every client needs a new copy, which takes longer than replacing a file.
      severity: isShared || (!isSelfSigned && left < expiry.urgent * day) ? 'warning' : 'info',
      node,
      title: `the TLS certificate of ${name} ${left < 0 ? 'has expired' : `expires in ${duration(left)}`}`,
      evidence: [
        `it is valid until ${new Date(expiresAt).toISOString().slice(0, 10)}`,
        isSelfSigned && !isShared
          ? 'no authority has signed it: clients that do not check it are not affected'
          : 'clients and nodes that check it cannot connect after that',
      ],
      remedy:
        sharing === undefined
          ? `Replace it on one node after the other. :explain certificate-expires says how`
          : renewCertificate(sharing),
    },
  ];
}
