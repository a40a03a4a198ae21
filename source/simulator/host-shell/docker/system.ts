import type {SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';
import {formatEach} from '../go-template.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';

const version = {Version: '28.2.2'};

/** Simulates `docker version`. */
export async function printVersion(
  process: SimulatedProcess,
  _place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const format = options.value('format') ?? 'Client: {{.Client.Version}}\nServer: {{.Server.Version}}';
  await outputOf(process).out(formatEach(format, [{Client: version, Server: version}]));
  return 0;
}

/** Simulates `docker info --format`. */
export async function printInfo(
  process: SimulatedProcess,
  _place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const info = {
    DockerRootDir: '/var/lib/docker',
    HttpProxy: '',
    HttpsProxy: '',
    RegistryConfig: {IndexConfigs: {'docker.io': {Secure: true}}, Mirrors: []},
  };
  await outputOf(process).out(formatEach(options.value('format') ?? '{{json .}}', [info]));
  return 0;
}
