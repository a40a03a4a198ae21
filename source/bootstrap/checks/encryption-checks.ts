import {type ChangeRequest, isRolling} from '../files/change-request.ts';
import {composeFile} from '../files/compose-file.ts';
import type {DesiredCluster, DesiredContainer} from '../files/desired-cluster.ts';
import {encryptingLess, encryptionNow, sslOf, strengthOf} from '../survey/encryption.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {failedCheck, type HostCheck, passedCheck, warnedCheck} from './host-check.ts';

/** Checks that the containers of a host use TLS as configured, and names the fix if they do not. */
export function encryptionChecks(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  survey: HostSurvey,
  request: ChangeRequest,
): readonly HostCheck[] {
  const {host} = survey;
  const {ssl} = cluster.settings;
  const title = 'connections are encrypted as configured';
  const no = (evidence: string, fix: string) => [
    failedCheck(host, 'ssl', title, `the configuration says ssl: ${ssl}, but ${evidence}`, fix),
  ];
  const here = [cluster.monitor, ...cluster.nodes].filter(each => each.host === host);
  const there = here.filter(each => survey.containers.has(each.container));
  const known = there.flatMap(each => encryptionNow(surveys, each) ?? []);
  const more = known.map(sslOf).find(each => strengthOf(each) > strengthOf(ssl));
  if (more !== undefined)
    return no(`the cluster has ${more}`, `write \`ssl: ${more}\` in the configuration: pgaf does not weaken TLS`);
  const less = encryptingLess(cluster, surveys);
  if (less.length === 0) {
    if (there.length === 0) return [];
    if (known.length < there.length && hasOtherSslOptions(cluster, survey))
      return no(
        'a stopped container was created with another value',
        'start that container, or write its value in the configuration',
      );
    return [
      ssl === 'none'
        ? passedCheck(host, 'ssl', title, ssl)
        : openLines(surveys, there, passedCheck(host, 'ssl', title, ssl)),
    ];
  }
  const was = [...new Set(less.map(each => encryptionNow(surveys, each)).flatMap(each => (each ? sslOf(each) : [])))];
  const has = `the cluster has ${was.join(' and ')}`;
  const missing = here.filter(each => !there.includes(each));
  if (missing.length > 0)
    return no(
      `${has}, and ${missing.map(each => each.container).join(' and ')} does not exist yet`,
      'write the old value in the configuration, create the container, then change `ssl`',
    );
  const bare = cluster.certificates.has(host) && known.some(each => !each.hasCertificates);
  if (request.verb === 'enable-tls' && (isRolling(request) || !bare))
    return [passedCheck(host, 'ssl', title, `it becomes ${ssl}`)];
  return bare
    ? no(
        `${has}, and its containers have no certificates`,
        '`pgaf enable-tls --rolling` recreates them one after the other, then turns TLS on',
      )
    : no(has, '`pgaf enable-tls` changes the cluster without downtime');
}

/** Warns if a pg_hba.conf accepts connections without encryption. */
function openLines(surveys: readonly HostSurvey[], there: readonly DesiredContainer[], passes: HostCheck): HostCheck {
  const open = there.filter(each => encryptionNow(surveys, each)?.letsPlainIn === true).map(each => each.container);
  if (open.length === 0) return passes;
  const evidence = `pg_hba.conf of ${open.join(' and ')} accepts connections without TLS`;
  return warnedCheck(passes.host, passes.id, passes.title, evidence, '`pgaf enable-tls` makes it refuse them');
}

/** Whether the Compose file on a host has other SSL options than the configuration. */
function hasOtherSslOptions(cluster: DesiredCluster, {host, files}: HostSurvey): boolean {
  const before = files.get('docker-compose.yml');
  const options = (file: string) => [...new Set(file.match(/^ +PGAF_SSL: .*$/gm)?.map(line => line.trim()))].join();
  return before !== undefined && options(before) !== options(composeFile(cluster, host));
}
