import type {Lab} from '../lab.ts';
import {onHost, sql, type Trouble} from './trouble.ts';

/** Containers that are stopped, paused, removed or dropped, and how pg_auto_failover reacts. */
export const containerTroubles: readonly Trouble[] = [
  {
    name: 'somebody stops the container of the primary',
    make: ({lab, primary}) => lab.fault('stop', primary.name),
    codes: ['R37'],
    about: ({primary}) => primary,
    lasts: 25,
    repair: ({lab, primary}) => lab.fault('start', primary.name),
  },
  {
    name: 'somebody stops the monitor',
    make: ({lab}) => lab.fault('stop', lab.monitor.name),
    codes: ['R18'],
    repair: ({lab}) => lab.fault('start', lab.monitor.name),
  },
  {
    name: 'the monitor is killed',
    make: ({lab}) => lab.fault('kill', lab.monitor.name),
    codes: ['R18'],
    repair: ({lab}) => lab.fault('start', lab.monitor.name),
  },
  {
    name: 'both standbys are killed',
    make: ({lab, standby, third}) => Promise.all([standby, third].map(({name}) => lab.fault('kill', name))),
    codes: ['R03'],
    about: ({primary}) => primary,
    repair: ({lab, standby, third}) => Promise.all([standby, third].map(({name}) => lab.fault('start', name))),
  },
  {
    name: 'a standby is killed, and then somebody starts a failover',
    prepare: ({lab, third}) => lab.fault('kill', third.name),
    make: ({lab}) => sql(lab, lab.monitor, "select pgautofailover.perform_failover('default', 0)"),
    codes: ['R07', 'R05'],
    about: ({third}) => third,
    repair: ({lab, third}) => lab.fault('start', third.name),
  },
  {
    name: 'somebody pauses the container of a standby',
    make: ({lab, standby}) => onHost(lab, standby.host, 'docker', 'pause', standby.container),
    codes: ['R37'],
    about: ({standby}) => standby,
    repair: ({lab, standby}) => onHost(lab, standby.host, 'docker', 'unpause', standby.container),
  },
  {
    name: 'somebody removes the container of a standby',
    make: ({lab, standby}) => onHost(lab, standby.host, 'docker', 'rm', '--force', standby.container),
    codes: ['container-missing'],
    about: ({standby}) => standby,
    repair: ({lab, standby}) => composeUp(lab, standby.host),
  },
  {
    name: 'the container of a standby is created without its home folder',
    make: async ({lab, standby}) => {
      const {file} = await projectOf(lab);
      const script = `cp ${file} ${file}.kept && sed -i 's#:/var/lib/postgres$#:/var/lib/postgres/unused#' ${file}`;
      await onHost(lab, standby.host, 'sh', '-c', `${script} && ! cmp -s ${file} ${file}.kept`);
      await composeUp(lab, standby.host);
    },
    codes: ['R31', 'not-identified', 'R12'],
    about: ({standby}) => standby,
    known: 15,
    repair: async ({lab, standby}) => {
      const {file} = await projectOf(lab);
      await onHost(lab, standby.host, 'mv', `${file}.kept`, file);
      await composeUp(lab, standby.host);
    },
  },
  {
    name: 'somebody drops a standby',
    // Dropped with pg_autoctl alone, it would register again when docker restarts its container.
    make: ({pgaf, standby}) => pgaf('drop', standby.name, '--yes'),
    codes: ['not-registered', 'R12'],
    about: ({standby}) => standby,
    repair: ({pgaf, standby}) => pgaf('rejoin', standby.name, '--yes'),
  },
];

type Project = {name: string; folder: string; file: string};

/** The Compose project of the cluster, which has the same name and folder on each host. */
async function projectOf(lab: Lab): Promise<Project> {
  const {host, container} = lab.monitor;
  const label = (name: string) => `{{index .Config.Labels "com.docker.compose.project${name}"}}`;
  const format = `${label('')} ${label('.working_dir')}`;
  const [name = '', folder = ''] = (await onHost(lab, host, 'docker', 'inspect', '-f', format, container)).split(' ');
  return {name, folder, file: `${folder}/docker-compose.yml`};
}

async function composeUp(lab: Lab, host: string): Promise<void> {
  const {name, folder, file} = await projectOf(lab);
  await onHost(lab, host, 'docker-compose', '-p', name, '--project-directory', folder, '-f', file, 'up', '-d');
}
