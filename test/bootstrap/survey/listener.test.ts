import {expect, test} from 'vitest';
import {listenerOn} from '../../../source/bootstrap/survey/host/listener.ts';
import {good} from '../../../source/outcome/outcome.ts';

const id = 'a'.repeat(64);
const published = `${'b'.repeat(64)}|shop|0.0.0.0:5432->5432/tcp, :::5432->5432/tcp\n`;

test.each([
  ['a process of the host', '812 nginx\n', published.replaceAll('5432', '8080'), 'nginx (process 812)'],
  [
    'a process in a container with the network of the host',
    `812 postgres\n${id}\n`,
    `${id}|shop|\n`,
    'the container shop',
  ],
  ['a container that publishes it', '812 docker-proxy\n', published, 'the container shop'],
  ['a process that only root may see', '', '', undefined],
])('a port is taken by %s', async (_, process, containers, listener) => {
  const found = await listenerOn(5432, ['docker'], async argv =>
    good({exitCode: 0, signal: null, stdout: argv[0] === 'docker' ? containers : process, stderr: ''}),
  );
  expect(found).toBe(listener);
});
