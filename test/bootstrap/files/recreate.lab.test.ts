import {writeFileSync} from 'node:fs';
import {createServer, request} from 'node:http';
import {join} from 'node:path';
import {text} from 'node:stream/consumers';
import {expect, onTestFinished, test} from 'vitest';
import {composeText, recreateOptions} from '../../../source/bootstrap/files/compose-file.ts';
import {sharedLab} from '../../lab/shared-lab.ts';

const lab = await sharedLab();

/** Stands before the Docker of a VM, and answers as Docker 26 and newer do: an image has no `ContainerConfig`. */
async function currentDocker(pid: number | undefined): Promise<string> {
  const socket = join(lab.directory, 'current-docker.sock');
  const server = createServer((asked, answer) => {
    const {method, url: path, headers} = asked;
    const passed = request({socketPath: `/proc/${pid}/root/run/docker.sock`, method, path, headers}, async got => {
      const body = (await text(got)).replace('"ContainerConfig"', '"Unused"');
      answer.writeHead(got.statusCode ?? 500, {'content-type': 'application/json'}).end(body);
    });
    asked.pipe(passed);
  });
  await new Promise<void>(resolve => server.listen(socket, resolve));
  onTestFinished(() => void server.close());
  return socket;
}

test('Compose 1.29 recreates a container on a current Docker, and its volume stays', async () => {
  const socket = await currentDocker(lab.hosts()[0]?.pid);
  const file = join(lab.directory, 'recreated.yml');
  const service = {image: lab.image, container_name: 'recreated', network_mode: 'none', stop_grace_period: '0s'};
  const services = {recreated: {...service, entrypoint: ['sleep', '600'], volumes: ['kept:/var/lib/postgres']}};
  writeFileSync(file, composeText({services, volumes: {kept: {}}}));
  const compose = (...words: string[]) =>
    lab.exec('vm1', ['docker-compose', '-H', `unix://${socket}`, '-p', 'recreated', '-f', file, ...words]);
  const id = async () => (await lab.exec('vm1', ['docker', 'inspect', '-f', '{{.Id}}', 'recreated'])).stdout;
  try {
    expect(await compose('up', '-d')).toMatchObject({exitCode: 0});
    await lab.dockerExec('vm1', 'recreated', ['touch', '/var/lib/postgres/data']);
    const before = await id();
    expect(await compose('up', '-d', ...recreateOptions(['docker-compose']))).toMatchObject({exitCode: 0});
    expect(await id()).not.toBe(before);
    expect(await lab.dockerExec('vm1', 'recreated', ['ls', '/var/lib/postgres/data'])).toMatchObject({exitCode: 0});
    // This shows that the stand-in has the fault.
    expect((await compose('up', '-d', '--force-recreate')).stderr).toContain("KeyError: 'ContainerConfig'");
  } finally {
    await compose('down', '--volumes');
  }
});
