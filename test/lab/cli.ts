import {spawnSync} from 'node:child_process';
import {readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {parseArgs} from 'node:util';
import {configurationFile} from './cluster-files.ts';
import {faults, injectFault} from './faults/faults.ts';
import {openLab, planOf, raiseLab} from './lab.ts';
import {releaseLocks} from './lock.ts';
import {prepareImages} from './machines/prepare-images.ts';
import {removeLab} from './machines/remove.ts';
import {checkedName, defaultName, repositoryDirectory} from './places.ts';
import {readPlan, shapeNames, suiteNames} from './plan.ts';
import {status} from './status.ts';
import {runTruth} from './truth/run.ts';

const usage = [
  'usage: npm run lab -- COMMAND [--name NAME]',
  '  up [--fast] [--bare] raise the lab, or complete what is missing of it; --fast: failovers take seconds;',
  '                       --shape two: two data nodes, and the monitor on a machine of its own;',
  '                       --shape foreign: four machines with a cluster that was made by hand, not by pgaf;',
  '                       --shape bridge: one machine, on which a cluster has a network of Docker’s and published ports;',
  '                       --shape ubuntu: three VMs as people get them, without an image, and a laptop;',
  '                       --shape systemd: the same with the image, and with systemd, ufw and fail2ban on the VMs;',
  '                       --suite trixie: machines and containers of Debian 13, with newer versions of everything;',
  '                       --suite forky: the same of Debian testing;',
  '                       --bare: three machines with Docker and the image, for a bootstrap; --machines 4: four of them',
  '  images               build the container images ahead of time',
  '  down                 remove it and all it made',
  '  status               its machines and the state of the cluster',
  '  config               print the console’s configuration for it, and where that is',
  '  console-env          print aliases for a shell: pgaf on this lab, labssh into its machines',
  '  truth [WORD...]      compare what pgaf says with what an application experiences, in failures of every machine,',
  '                       or in those whose names have these words',
  '  restore              take all faults back and wait until the cluster is at rest',
  '  fault NAME...        inject a fault:',
  ...faults.map(({name, parameters, effect}) => `    ${`${name} ${parameters}`.padEnd(30)} ${effect}`),
].join('\n');

const commands: Readonly<Record<string, () => Promise<void>>> = {
  up,
  images: () => prepareImages(say),
  down: () => removeLab(name),
  status: async () => console.log(await status(planOf(name))),
  config: async () => {
    console.error(configurationFile(planOf(name).name));
    process.stdout.write(readFileSync(configurationFile(name), 'utf8'));
  },
  'console-env': async () => {
    const {configFile, directory} = openLab(name);
    const console = `${process.execPath} ${repositoryDirectory}/dist/cli.js --config ${configFile}`;
    process.stdout.write(`alias pgaf='${console}'\nalias labssh='ssh -F ${directory}/ssh_config'\n`);
  },
  restore: async () => {
    await openLab(name).restore();
  },
  truth: () => runTruth(name, positionals.slice(1), say),
  fault: () => injectFault(planOf(name), fault, ...parameters),
};

const start = performance.now();
const {values, positionals} = parseArgs({
  allowPositionals: true,
  options: {
    name: {type: 'string', default: defaultName},
    fast: {type: 'boolean', default: false},
    bare: {type: 'boolean', default: false},
    machines: {type: 'string'},
    shape: {type: 'string'},
    suite: {type: 'string'},
  },
});
const [command = '', fault = '', ...parameters] = positionals;
const name = values.name;
try {
  checkedName(name);
  const work = commands[command];
  if (work === undefined) {
    console.error(usage);
    process.exitCode = 64;
  } else await work();
} catch (error) {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
}

async function up(): Promise<void> {
  // If the start of a new lab is interrupted, the lab is removed. A lab that existed before stays.
  if (readPlan(name) === undefined)
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, abandon);
  const {fast, bare, machines} = values;
  const given = {...(machines === undefined ? {} : {machines: Number(machines)})};
  const shape = chosen('shape', shapeNames, values.shape);
  const suite = chosen('suite', suiteNames, values.suite);
  await raiseLab({name, fast, bare, shape, suite, ...given, say});
  say(`lab ${name} is up: ${configurationFile(name)}`);
}

function chosen<Name extends string>(option: string, names: readonly Name[], given?: string): Name | undefined {
  const found = names.find(known => known === given);
  if (given !== undefined && found === undefined)
    throw new Error(`no ${option} is called "${given}": ${names.join(', ')}`);
  return found;
}

function say(line: string): void {
  console.error(`${((performance.now() - start) / 1000).toFixed(1).padStart(6)} s  ${line}`);
}

function abandon(): void {
  console.error('interrupted: removing what was begun');
  releaseLocks();
  // Another process removes the lab while this one is blocked, so nothing more is created during the removal.
  spawnSync(process.execPath, [fileURLToPath(import.meta.url), 'down', '--name', name], {stdio: 'inherit'});
  process.exit(130);
}
