import {singleQuoteWord} from '../text/quoting.ts';
import {dockerHost} from './application-router.ts';
import {anyUser, type ConnectionDetails} from './connection-details.ts';
import {type Framework, type FrameworkLogin, frameworks, passwordVariable} from './frameworks.ts';

/** The lines to paste into an application. In a container, `inContainer` replaces the line with the address. */
export type ApplicationSnippet = {
  /** What to know before pasting. */
  lead?: readonly string[];
  lines: readonly string[];
  /** What else to paste, and where. */
  after?: readonly string[];
  inContainer: string | undefined;
  notes: readonly string[];
};

function loginOf(handover: ConnectionDetails): FrameworkLogin {
  const {nodes, database, user = anyUser, sslMode, bindsChannel, password = 'PASSWORD'} = handover;
  return {nodes, database, user, sslMode, bindsChannel, password};
}

/** A port on the application's machine. `certificateFile` is the path of a copy of the cluster's certificate. */
export type LocalPort = {port: number; isPool?: boolean; certificateFile?: string | undefined};

/** The setting for a script, which lists all nodes. Undefined for a framework that always gets a router. */
export function directSnippet({name, direct}: Framework, handover: ConnectionDetails): ApplicationSnippet | undefined {
  if (direct === undefined) return undefined;
  const lead = [
    `For an application, type instead: pgaf connect ${name} --router`,
    'A router notices a dead VM within 15 s. The URL below is for scripts.',
    ...direct.notes,
  ];
  return {lead, lines: [direct.setting(loginOf(handover))], inContainer: undefined, notes: []};
}

/** How the application recovers as quickly without a router, if its driver can. */
export function tunedLines({tuned}: Framework, handover: ConnectionDetails): readonly string[] {
  if (tuned === undefined) return [];
  return [
    "Or, without a router, start the application's container with",
    ...tuned.sysctls.flatMap((_, index, all) =>
      index % 2 === 0 ? `--sysctl ${all.slice(index, index + 2).join(' --sysctl ')}` : [],
    ),
    'and use this URL. Without that, it hangs for 15 minutes or more on a dead VM.',
    tuned.setting(loginOf(handover)),
  ];
}

/** The setting for a router that listens on this port of the application's machine. */
export function routedSnippet(framework: Framework, handover: ConnectionDetails, local: LocalPort): ApplicationSnippet {
  const {port, isPool = false} = local;
  // A pool on this machine ends TLS with a certificate of its own, and verifies the nodes itself.
  const certificateFile = framework.needsCertificate && !isPool ? local.certificateFile : undefined;
  const login = {...loginOf(handover), certificateFile, isPool, ...(isPool && {bindsChannel: false})};
  const at = (address: string): string[] => framework.routed({...login, nodes: [{address, port}]}).split('\n');
  const lines = at('127.0.0.1');
  const notes = verificationNotes(handover, framework.needsCertificate === true || isPool, certificateFile);
  return {lines, inContainer: at(dockerHost.address).find(line => !lines.includes(line)), notes};
}

function verificationNotes(
  {sslMode, certificate}: ConnectionDetails,
  needsCertificate: boolean,
  file: string | undefined,
): readonly string[] {
  if (sslMode === 'verify-full') return ["With verify-full, every node's certificate must name the router's address."];
  if (file !== undefined)
    return [
      'The application must be able to read the certificate in this setting. On',
      'another machine or in a container, put a copy there and correct the path.',
    ];
  return needsCertificate && certificate !== undefined && 'lack' in certificate
    ? [`Only the router verifies the server: ${certificate.lack}.`]
    : [];
}

/** The URL of a pool for libpq, and for the drivers that return wrong results with that one. */
export function poolLines(
  handover: ConnectionDetails,
  pool: {address: string; port: number},
  certificateFile?: string,
): readonly string[] {
  const login = {...loginOf(handover), nodes: [pool], bindsChannel: false, isPool: true, certificateFile};
  return frameworks.flatMap(({routed, poolLabel}) => (poolLabel === undefined ? [] : `${poolLabel}: ${routed(login)}`));
}

/** The setting for a person who pastes it into a file that is committed. Undefined if the framework's file is none of those. */
export function committedSnippet(
  framework: Framework,
  handover: ConnectionDetails,
  local: LocalPort,
): ApplicationSnippet | undefined {
  if (framework.committed === undefined) return undefined;
  const {setting, notes} = framework.committed;
  const login = loginOf(handover);
  const after = [
    "Put this into the application's environment, and do not commit it:",
    `${passwordVariable}=${login.password}`,
    '',
    ...(notes?.(login) ?? []),
  ];
  return {...routedSnippet({...framework, routed: setting}, handover, local), after};
}

/** What a person gets for a program that takes its setting as an argument: details without the password, and the lines that give it another way. */
export function withPasswordApart(
  {ownPasswordVariable: variable}: Framework,
  details: ConnectionDetails,
): {details: ConnectionDetails; lines: readonly string[]} {
  if (variable === undefined) return {details, lines: []};
  const setting = `export ${variable}=${singleQuoteWord(details.password ?? 'PASSWORD')}`;
  return {
    details: {...details, password: ''},
    lines: ['Type this first. In the URL, ps would show the password:', setting, ''],
  };
}
