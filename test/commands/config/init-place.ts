import {mkdtempSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import {afterEach, beforeEach} from 'vitest';
import {parseConfiguration} from '../../../source/config/parsing/parse-configuration.ts';
import {type Answers, answerInit, type Surroundings} from './answer-init.ts';
import {container, type FakeHost} from './fake-adapters.ts';

/** A usual cluster on three VMs. */
export const vms = {
  vm1: {
    containers: [container('nginx', {image: 'nginx'}), container('pg_node1')],
    roles: {pg_node1: {role: 'node', port: 5433}},
  },
  vm2: {containers: [container('pg_node2')]},
  vm3: {
    containers: [container('pg_node3'), container('watcher')],
    roles: {pg_node3: {role: 'node', port: 5432}, watcher: {role: 'monitor', port: 6001}},
  },
} satisfies Record<string, FakeHost>;

/** The addresses of the VMs, the same in ssh_config and on the monitor. */
export const addresses = {vm1: '10.0.0.11', vm2: '10.0.0.12', vm3: '10.0.0.13'};
export const vmsByAddress = {'10.0.0.11': vms.vm1, '10.0.0.12': vms.vm2, '10.0.0.13': vms.vm3};

export const off: FakeHost = {ssh: {kind: 'timeout', message: 'vm2 does not answer', remedy: 'start it'}};

/** Provides a folder for each test, a way to run `config init` in it, and the files that it wrote. */
export function initPlace() {
  let directory = '';
  beforeEach(() => {
    directory = mkdtempSync(path.join(os.tmpdir(), 'pgaf-init-'));
    writeFileSync(path.join(directory, 'ssh_config'), '');
  });
  afterEach(() => rmSync(directory, {recursive: true, force: true}));
  return {
    directory: () => directory,
    init: (hosts: Record<string, FakeHost>, answers: Answers = {}, more: Partial<Surroundings> = {}) =>
      answerInit(hosts, answers, {directory, ...more}),
    written(file = path.join(directory, 'pgaf.yaml')) {
      const text = readFileSync(file, 'utf8');
      const outcome = parseConfiguration(text, 'written');
      if (!outcome.ok) throw new Error(outcome.problem.message);
      return {text, cluster: outcome.value.content.clusters[0], mode: statSync(file).mode & 0o777};
    },
  };
}
