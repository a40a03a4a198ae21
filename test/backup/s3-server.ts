import {spawn} from 'node:child_process';
import {existsSync, mkdirSync, openSync, writeFileSync} from 'node:fs';
import {delimiter, join} from 'node:path';
import {must, run} from '../lab/command.ts';
import type {Lab} from '../lab/lab.ts';
import {waitUntil} from '../lab/wait.ts';

/** The program of SeaweedFS, if the PATH has it. */
export const weed = (process.env.PATH ?? '')
  .split(delimiter)
  .map(folder => join(folder, 'weed'))
  .find(existsSync);

/** Starts SeaweedFS with one bucket, on this machine's address in the network of a lab. */
export async function startS3(lab: Lab) {
  const folder = join(lab.directory, 's3');
  const file = (name: string) => join(folder, name);
  mkdirSync(file('data'), {recursive: true});
  const address = `${lab.hosts()[0]?.address.replace(/\d+$/, '1')}`;
  const keys = {key: 'LABACCESSKEY0001', secret: 'lab/secret+of-the-archive-0123456789abcd'};
  const identity = {name: 'pgaf', credentials: [{accessKey: keys.key, secretKey: keys.secret}], actions: ['Admin']};
  const blind = {
    name: 'blind',
    credentials: [{accessKey: 'LABACCESSKEY0002', secretKey: keys.secret}],
    actions: ['Read', 'Write'],
  };
  writeFileSync(file('logins.json'), JSON.stringify({identities: [identity, blind]}));
  writeFileSync(file('blind-key'), 'LABACCESSKEY0002\n');
  for (const [name, value] of Object.entries(keys)) writeFileSync(file(name), `${value}\n`);
  await must([
    ...['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', `/CN=${address}`],
    ...['-keyout', file('server.key'), '-out', file('server.crt')],
  ]);
  const options = [
    ...[`-dir=${file('data')}`, `-ip=${address}`, '-master.volumeSizeLimitMB=512', '-volume.max=40', '-s3'],
    ...[`-s3.config=${file('logins.json')}`, '-s3.port.https=8443', '-s3.port.iceberg=0'],
    ...[
      `-s3.cert.file=${file('server.crt')}`,
      `-s3.key.file=${file('server.key')}`,
      `-s3.localSocket=${file('socket')}`,
    ],
  ];
  const log = openSync(file('log'), 'w');
  // The server dies with the test, also after ctrl-C.
  const server = spawn('setpriv', ['--pdeathsig', 'KILL', weed ?? 'weed', 'server', ...options], {
    stdio: ['ignore', log, log],
  });
  await waitUntil('the bucket exists', 300_000, async () => {
    const url = `http://${address}:8888/buckets/archive/`;
    await run(['curl', '--noproxy', '*', '--silent', '--request', 'POST', url]);
    const probe = ['curl', '--noproxy', '*', '--silent', '--insecure', `https://${address}:8443/archive`];
    return (await run(probe)).stdout.includes('AccessDenied');
  });
  const authority = '/opt/s3.crt';
  return {
    keys,
    settings: {
      ...{endpoint: `https://${address}:8443`, region: 'us-east-1', bucket: 'archive', authority},
      ...{key: {file: file('key')}, secret: {file: file('secret')}},
    },
    /** The settings of a key that may read, write and delete, but not list. */
    withoutList: {key: {file: file('blind-key')}},
    /** Puts the certificate on every machine. */
    trust: () =>
      Promise.all(lab.hosts().map(({name}) => lab.exec(name, ['install', '-m', '644', file('server.crt'), authority]))),
    /** A frozen server accepts connections, and never answers. */
    freeze: () => server.kill('SIGSTOP'),
    thaw: () => server.kill('SIGCONT'),
    stop: () => server.kill('SIGKILL'),
  };
}
