import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {expect, onTestFinished, test} from 'vitest';
import {portsCheck, ufwChecks} from '../../../source/bootstrap/checks/port-checks.ts';
import {planSentences} from '../../../source/bootstrap/plan/plan-sentences.ts';
import {firewallSteps} from '../../../source/bootstrap/plan/steps/firewall-steps.ts';
import {stillClosed} from '../../../source/bootstrap/survey/firewall-rules.ts';
import {parseUfw, ufwLine} from '../../../source/bootstrap/survey/host/ufw.ts';
import {checkRows} from '../../../source/screens/action/proposal.ts';
import {bareHost, withSettings} from '../fixtures.ts';

const clusterFor = (...from: string[]) =>
  withSettings({router: {port: 5000, readPort: 5001}, database: {name: 'shop', user: 'shop', from}});
const cluster = clusterFor('10.0.5.7');

const status = (...rules: string[]) =>
  [
    ...['Status: active', 'Default: deny (incoming), allow (outgoing), disabled (routed)', ''],
    'To                         Action      From',
    '22/tcp                     ALLOW IN    Anywhere                  ',
    ...rules,
    '22/tcp (v6)                ALLOW IN    Anywhere (v6)             ',
  ].join('\n');

/** The survey of vm1, on which `sudo` is this function of the shell. */
function surveyWith(sudo: string, enabled = 'yes') {
  const etc = mkdtempSync(`${tmpdir()}/pgaf-ufw-`);
  onTestFinished(() => rmSync(etc, {recursive: true}));
  mkdirSync(`${etc}/ufw`);
  writeFileSync(`${etc}/ufw/ufw.conf`, `ENABLED=${enabled}\n`);
  const script = `id() { echo 1000; }; sudo() { ${sudo}; }; ${ufwLine(etc)}`;
  const ufw = parseUfw(execFileSync('sh', ['-c', script], {encoding: 'utf8'}));
  return bareHost('vm1', {addresses: ['10.0.0.11'], networks: ['10.0.0.11/24'], ...(ufw && {ufw})});
}
const withRules = (...rules: string[]) => surveyWith(`echo '${status(...rules)}'`);

test('the plan allows the other VMs and the application in ufw', () => {
  const steps = firewallSteps(cluster, [withRules()]);
  expect(steps.map(({argv}) => argv.join(' '))).toEqual([
    'sudo -n ufw allow proto tcp from 10.0.0.12 to any port 5432,6000,5000,5001 comment pgaf',
    'sudo -n ufw allow proto tcp from 10.0.0.13 to any port 5432,6000,5000,5001 comment pgaf',
    'sudo -n ufw allow proto tcp from 10.0.5.7 to any port 5432,5000,5001 comment pgaf',
  ]);
  expect(planSentences({steps})).toEqual([
    'Allow the VMs in ufw on vm1: TCP 5432,6000,5000,5001.',
    'Allow 10.0.5.7 in ufw on vm1: TCP 5432,5000,5001.',
  ]);
});

const ofVms = 'Anywhere                   ALLOW IN    10.0.0.0/24               ';

test.each([
  ['its own rule', '5000,5001,5432/tcp         ALLOW IN    10.0.5.7                   # pgaf', []],
  ['a range for a network', '5000:5432                  ALLOW IN    10.0.0.0/8                ', []],
  ['a rule that denies', '5432/tcp                   DENY IN     10.0.5.7                  ', ['5000,5001']],
  ['a rule for UDP', '5432/udp                   ALLOW IN    10.0.5.7                  ', ['5432,5000,5001']],
  ['an outgoing rule', '5432/tcp                   ALLOW OUT   Anywhere                  ', ['5432,5000,5001']],
])('beside %s, the plan adds only ports without a rule', (_, rule, ports) => {
  expect(firewallSteps(cluster, [withRules(ofVms, rule)]).map(({argv}) => argv.at(-3))).toEqual(ports);
});

test('samenet opens the subnet, and `all` opens nothing', () => {
  const survey = withRules(...[12, 13].map(vm => `Anywhere                   ALLOW IN    10.0.0.${vm}`));
  const sources = (from: string) => firewallSteps(clusterFor(from), [survey]).map(({argv}) => argv[7]);
  expect([sources('samenet'), sources('all'), sources('0.0.0.0/0')]).toEqual([['10.0.0.0/24'], [], []]);
});

test('a ufw that is off stays as it is, and one without sudo is a warning', () => {
  const [off, inactive, refused] = [
    surveyWith('exit 1', 'no'),
    surveyWith('echo Status: inactive'),
    surveyWith('false'),
  ];
  expect(firewallSteps(cluster, [off, inactive, refused])).toEqual([]);
  expect([off, inactive, refused].map(each => ufwChecks(cluster, each, [each]).length)).toEqual([0, 0, 1]);
});

test('a closed port fails no check if the plan opens it, and does if ufw already allows it', () => {
  const paths = [{host: 'vm1', port: 5432, from: 'vm2'}];
  expect(stillClosed(cluster, [withRules()], paths)).toEqual([]);
  expect(stillClosed(cluster, [withRules(ofVms)], paths)).toEqual(paths);
});

test('the rows of a dialog of 80 columns, pasted into a shell, allow the VMs and the application', () => {
  const survey = bareHost('vm1', {cutOff: ['10.0.0.12:5432']});
  const rows = checkRows({...portsCheck(cluster, survey, [survey]), sentence: ''}, 80);
  const screen = rows.map(({spans}) => spans.reduce((row, {text}) => row + text, ' ').padEnd(80)).join('\n');
  const pasted = `sudo() { echo "$@"; }\n${screen.slice(screen.indexOf('allow()'))}`;
  expect(execFileSync('sh', ['-c', pasted], {encoding: 'utf8'}).trim().split('\n')).toEqual([
    ...[11, 12, 13].map(vm => `ufw allow proto tcp from 10.0.0.${vm} to any port 5432,6000,5000,5001`),
    'ufw allow proto tcp from 10.0.5.7 to any port 5432,5000,5001',
  ]);
});
