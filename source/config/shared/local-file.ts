import {basename} from 'node:path';
import {
  type Document,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  parseDocument,
  stringify,
  type YAMLMap,
} from 'yaml';
import {record} from '../../text/json.ts';
import {parseConfiguration} from '../parsing/parse-configuration.ts';
import type {ClusterEntry, HostEntry} from '../schema/configuration-schema.ts';
import {differingKeys, type SecretFile, type SharedConfiguration, sharedConfiguration} from './shared-configuration.ts';
import type {ReadableConfiguration} from './stored-configuration.ts';

/** How one machine logs in to a host. */
export type HostLogin = Pick<
  HostEntry,
  'address' | 'port' | 'user' | 'identityFile' | 'identitiesOnly' | 'knownHostsFile' | 'jump'
>;

/** The configuration file of one machine: what the VMs have stored, with that machine's logins and its files for the secrets. */
export function localText(
  {shared, serial}: ReadableConfiguration,
  loginTo: (host: HostEntry) => HostLogin,
  fileOf: SecretFile,
): string {
  const {heartbeat, name, hosts, actions, ...rest} = sharedConfiguration(shared, fileOf);
  const withLogin = (host: HostEntry) => {
    const {name: hostName, docker, ...keys} = host;
    return {name: hostName, ...loginTo(host), ...(docker.join() !== 'docker' && {docker}), ...keys};
  };
  const cluster = {name, serial, ...rest, hosts: hosts.map(withLogin), ...(actions.length > 0 && {actions})};
  const body = stringify({heartbeat, clusters: [cluster]}, {lineWidth: 0, aliasDuplicateObjects: false});
  return `# The configuration that the VMs keep. After a change, type \`pgaf apply\`.\n${body}`;
}

/** The secrets of a revision as files beside a configuration. The cluster and the serial in their names spare the secrets that the file uses now. */
export function secretsBeside(
  file: string,
  {serial, secrets, shared}: ReadableConfiguration,
): {fileOf: SecretFile; beside: readonly {file: string; text: string}[]} {
  const pathOf = (number: number) => `${file}.secret-${encodeURIComponent(shared.name)}-${serial}-${number}`;
  return {
    fileOf: number => `./${basename(pathOf(number))}`,
    beside: secrets.map((secret, index) => ({file: pathOf(index + 1), text: `${secret}\n`})),
  };
}

export function clusterIn(document: Document, name: string): YAMLMap | undefined {
  const clusters = document.get('clusters');
  return isSeq(clusters) ? clusters.items.filter(isMap).find(each => String(each.get('name')) === name) : undefined;
}

export function entryIn(text: string, name: string): ClusterEntry | undefined {
  const parsed = parseConfiguration(text, '');
  const {clusters = [], notify = undefined} = parsed.ok ? parsed.value.content : {};
  const entry = clusters.find(each => each.name === name);
  return entry && {...entry, notify: entry.notify ?? notify};
}

/** The text with another `serial`, and no other change. `serial: false` stays. Undefined if it is not clear where to write it. */
export function withSerial(text: string, name: string, serial: number): string | undefined {
  const cluster = clusterIn(parseDocument(text), name);
  const present = cluster?.get('serial', true);
  if (isScalar(present) && present.value === false) return text;
  const second = cluster?.items[1]?.key;
  const [from, to] = (isScalar(present) ? present.range : isScalar(second) ? second.range : undefined) ?? [];
  if (from === undefined) return undefined;
  const newLine = /\r?\n *$/.exec(text.slice(0, from))?.[0];
  const key = cluster?.flow
    ? `"serial": ${serial},${newLine ?? ' '}`
    : `serial: ${serial} # written by \`pgaf apply\`${newLine}`;
  const changed = text.slice(0, from) + (isScalar(present) ? serial + text.slice(to) : key + text.slice(from));
  return entryIn(changed.replace(/^\ufeff/, ''), name)?.serial === serial ? changed : undefined;
}

/**
 * A user's file with the shared keys of a newer revision. `own` is its present shared part. Only what differs is rewritten, where it stands. `fileOf`
 * is undefined if the file has the alerts of that revision, with the same secrets.
 */
export function newerText(
  text: string,
  own: SharedConfiguration,
  newer: ReadableConfiguration,
  fileOf: SecretFile | undefined,
): string | undefined {
  const document = parseDocument(text);
  const [cluster, entry] = [clusterIn(document, own.name), entryIn(text, own.name)];
  if (cluster === undefined || entry === undefined) return undefined;
  const {heartbeat, notify, hosts, ...rest} = sharedConfiguration(newer.shared, fileOf);
  const listed = cluster.get('hosts');
  const keptHost = (host: HostEntry) =>
    isSeq(listed) && own.hosts.some(each => differingKeys(each, host).length === 0)
      ? listed.items[entry.hosts.findIndex(({name}) => name === host.name)]
      : undefined;
  const wanted = {
    ...rest,
    serial: newer.serial,
    hosts: hosts.map(host => keptHost(host) ?? withOwnLogin(host, entry, own, newer)),
  };
  const write = (parent: Pick<YAMLMap, 'getIn' | 'setIn' | 'deleteIn'>, place: readonly string[], value: unknown) => {
    if (value === undefined) return void parent.deleteIn(place);
    const [before, node] = [parent.getIn(place, true), document.createNode(value, {aliasDuplicateObjects: false})];
    if (isNode(before)) Object.assign(node, {comment: before.comment, commentBefore: before.commentBefore});
    if (isCollection(before) && isCollection(node)) node.flow = before.flow === true;
    parent.setIn(place, node);
  };
  const noAlerts = {heartbeat: undefined, notify: undefined};
  for (const path of [...differingKeys({...own, ...noAlerts}, {...newer.shared, ...noAlerts}), ['serial']]) {
    // An alias may be shared with another cluster, so it is replaced as a whole.
    const depth = path.findIndex((_, index) => !isMap(cluster.getIn(path.slice(0, index + 1))));
    const place = depth < 0 ? path : path.slice(0, depth + 1);
    write(
      cluster,
      place,
      place.reduce<unknown>((within, key) => record(within)[key], wanted),
    );
  }
  if (fileOf !== undefined) {
    const commands = entry.notify?.filter(({command}) => command !== undefined) ?? [];
    const isCommon = !cluster.has('notify') && document.has('notify') && !hasOtherHeirs(document, cluster);
    if (notify !== undefined || own.notify !== undefined)
      write(isCommon ? document : cluster, ['notify'], [...(notify ?? []), ...commands]);
    if (heartbeat !== undefined || own.heartbeat !== undefined) write(document, ['heartbeat'], heartbeat);
  }
  try {
    return document.toString({lineWidth: 0, flowCollectionPadding: false});
  } catch {
    // A replaced value had an anchor that the file still needs.
    return undefined;
  }
}

/** Whether another cluster takes the `notify` at the top of the file. */
function hasOtherHeirs(document: Document, cluster: YAMLMap): boolean {
  const clusters = document.get('clusters');
  return isSeq(clusters) && clusters.items.some(each => each !== cluster && !(isMap(each) && each.has('notify')));
}

/** A VM that is new to this file is reached like its first host. One that has moved is reached at its new address. */
function withOwnLogin(
  host: HostEntry,
  {hosts}: ClusterEntry,
  own: SharedConfiguration,
  {logins}: ReadableConfiguration,
): HostEntry {
  const known = hosts.find(({name}) => name === host.name);
  const isSame = own.hosts.some(each => each.name === host.name && each.clusterAddress === host.clusterAddress);
  const {address, port} = (isSame ? known : logins.find(each => each.host === host.name)) ?? {};
  const password = hosts.find(({monitor}) => monitor !== undefined)?.monitor?.password;
  return {...(known ?? hosts[0]), address, port, ...host, monitor: host.monitor && {...host.monitor, password}};
}
