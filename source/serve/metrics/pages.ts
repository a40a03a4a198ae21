import {Gauge, Registry} from 'prom-client';
import type {AssessedSnapshot} from '../../cluster/assess.ts';
import {withoutClientText} from '../../cluster/secrets/client-text.ts';
import {clustersDocument, statusDocument} from '../../cluster/status-document.ts';
import {jsonText} from '../../text/json.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {ServedCluster} from '../service.ts';
import {clusterMetrics} from './cluster-metrics.ts';

export type HttpPage = {status: number; type: string; body: Buffer};

/** The part of `pgaf serve` that the HTTP pages read. */
export type PageSource = {
  clusters(): readonly Pick<ServedCluster, 'configuration' | 'present'>[];
  /** The reason why `pgaf serve` cannot watch its clusters properly. Undefined while it can. */
  flaw(): string | undefined;
};

/** An assessment of this age counts as outdated. Each cluster is normally assessed once a second. */
const outdatedMs = 15_000;

/** The large pages are rendered at most once in this time, so that a flood of requests cannot take the CPU from watching the clusters. */
const reuseMs = 200;

/** Answers the HTTP requests to `pgaf serve` from memory. */
export function createPages(watched: PageSource, now: () => number): (url: URL) => Promise<HttpPage> | HttpPage {
  const clusters = () =>
    watched.clusters().map(({configuration: {name, environment}, present}) => {
      const assessed = present();
      return {name, environment, assessed: assessed && now() - assessed.now < outdatedMs ? assessed : undefined};
    });
  const reused = (render: () => Promise<HttpPage> | HttpPage) => {
    let last: {at: number; page: Promise<HttpPage> | HttpPage} | undefined;
    return () => {
      if (last === undefined || Math.abs(now() - last.at) >= reuseMs) last = {at: now(), page: render()};
      return last.page;
    };
  };
  const metrics = reused(() => metricsPage(clusters()));
  const status = reused(() =>
    jsonPage(
      clustersDocument(
        clusters().flatMap(({assessed}) => (assessed === undefined ? [] : withoutClientText(assessed))),
        now(),
      ),
    ),
  );
  return ({pathname, searchParams}) => {
    if (pathname === '/metrics') return metrics();
    if (pathname === '/healthz') return healthPage(watched.flaw());
    if (pathname !== '/status') return textPage(404, 'pgaf serves /metrics, /status and /healthz');
    const name = searchParams.get('cluster');
    if (name === null) return status();
    const cluster = clusters().find(each => each.name === name);
    if (cluster === undefined) return textPage(404, 'the configuration has no cluster of this name');
    const {assessed} = cluster;
    return assessed === undefined
      ? textPage(503, 'pgaf has no present assessment of this cluster')
      : jsonPage(statusDocument(assessed.snapshot, withoutClientText(assessed).assessment, assessed.now));
  };
}

export function textPage(status: number, line: string): HttpPage {
  return {status, type: 'text/plain; charset=utf-8', body: Buffer.from(`${line}\n`)};
}

function healthPage(flaw: string | undefined): HttpPage {
  return flaw === undefined ? textPage(200, 'ok') : textPage(503, flaw);
}

function jsonPage(document: object): HttpPage {
  return {status: 200, type: 'application/json', body: Buffer.from(`${jsonText(document)}\n`)};
}

/** Each page has a registry of its own, so that no value of an earlier one can remain. */
async function metricsPage(
  clusters: readonly {name: string; environment: string | undefined; assessed: AssessedSnapshot | undefined}[],
): Promise<HttpPage> {
  const registry = new Registry();
  const gauge = (name: string, help: string, labels: readonly string[] = []) =>
    new Gauge({name, help, labelNames: ['cluster', 'environment', ...labels], registers: [registry]});
  const isAssessed = gauge(
    'pgaf_assessed',
    'Whether pgaf has a present assessment. Without one, the cluster has no other metric.',
  );
  const gauges = clusterMetrics.map(({name, help, labels, read}) => ({read, values: gauge(name, help, labels)}));
  for (const {name, environment = '', assessed} of clusters) {
    const common = {cluster: name, environment};
    isAssessed.set(common, Number(assessed !== undefined));
    if (assessed === undefined) continue;
    for (const {read, values} of gauges) {
      for (const [value, labels] of read(assessed)) {
        if (value === null || value === undefined || !Number.isFinite(Number(value))) continue;
        values.set({...common, ...labels, ...(labels?.node && {node: safeLine(labels.node)})}, Number(value));
      }
    }
  }
  return {status: 200, type: registry.contentType, body: Buffer.from(await registry.metrics())};
}
