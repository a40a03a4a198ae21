import {expect, test} from 'vitest';
import {rotationChecks} from '../../../source/bootstrap/checks/rotation-checks.ts';
import {hosts, madeHost, orders} from '../fixtures.ts';

const old = {monitorPassword: 'oldMonitorOldMonitor', replicationPassword: 'oldReplicationOldReplication'};
const next = {monitorPassword: 'newMonitorNewMonitor', replicationPassword: 'newReplicationNewReplication'};
const asking = {...orders, settings: {...orders.settings, authentication: 'scram-sha-256' as const}};

type Case = {rotating: boolean; lost: boolean; rotate?: boolean; rebuild?: boolean};

const plain = /^`pgaf change-passwords` resumes it$/;
const both = /^`pgaf rebuild-monitor` first, which restores .*; then `pgaf change-passwords`/;

test.each<[string, Case, RegExp | undefined]>([
  ['nothing of it', {rotating: false, lost: false}, undefined],
  ['new passwords are asked for', {rotating: false, lost: false, rotate: true}, undefined],
  ['of an interrupted change nothing else is made', {rotating: true, lost: false}, plain],
  ['it is gone on with', {rotating: true, lost: false, rotate: true}, undefined],
  ['a rebuild that is not needed is no way past it', {rotating: true, lost: false, rebuild: true}, plain],
  ['with a lost monitor that comes first', {rotating: true, lost: true}, both],
  ['with a lost monitor it cannot be gone on with', {rotating: true, lost: true, rotate: true}, both],
  ['a lost monitor is made anew meanwhile', {rotating: true, lost: true, rebuild: true}, undefined],
  ['one after the other', {rotating: true, lost: true, rebuild: true, rotate: true}, both],
  [
    'no new passwords without a monitor',
    {rotating: false, lost: true, rebuild: true, rotate: true},
    /^`pgaf rebuild-monitor` first; then `pgaf change-passwords`$/,
  ],
])('the checks of `change-passwords`: %s', (_, {rotating, lost, rotate = false, rebuild = false}, fix) => {
  const surveys = hosts.map(host => ({...madeHost(host), secrets: rotating ? {...old, next} : old}));
  const choices = {verb: rotate ? 'change-passwords' : rebuild ? 'rebuild-monitor' : 'bootstrap'} as const;
  const checks = rotationChecks(asking, surveys, choices, lost);
  expect(checks.map(check => check.remedy)).toEqual(fix === undefined ? [] : [expect.stringMatching(fix)]);
});

test('`change-passwords` gives no passwords to a cluster without any', () => {
  const choices = {verb: 'change-passwords'} as const;
  expect(rotationChecks(orders, hosts.map(madeHost), choices, false).map(check => check.remedy)).toEqual([
    'nothing has to be done',
  ]);
});
