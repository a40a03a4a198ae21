import type {Action, Step, StepTools} from '../../actions/action.ts';
import {dockerByHost} from '../../config/configuration.ts';
import {dockerOn, dockerRun} from '../../docker/container-command.ts';
import {dockerProblem} from '../../docker/docker-problem.ts';
import {imageIdentityWords, parseImageIdentity} from '../../docker/image-identity.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {actionSteps} from '../apply/action-steps.ts';
import type {BootstrapContext, HostInspection} from '../apply/inspect-hosts.ts';
import {imageNeeds} from '../checks/software-check.ts';
import {buildWords, builtImageNamed, dockerfileOf} from '../files/built-image.ts';
import {projectName} from '../files/compose-project.ts';
import {hostsOf} from '../files/desired-cluster.ts';
import type {ContainerRecreation} from '../plan/renewals.ts';
import type {BootstrapStep} from '../plan/step.ts';
import {packageChanges, packagesScript} from '../survey/image/packages.ts';
import {imageSurveyCommand} from '../survey/image/software.ts';
import {bootstrapAction} from './bootstrap-action.ts';
import {stepwisePlan} from './plan-action.ts';
import {rollingChange} from './rolling-change.ts';

/** The name under which each host keeps the image that its containers ran before the last update. */
export function formerImage(cluster: string): string {
  return `pgaf-before-update:${projectName(cluster)}`;
}

/**
 * Builds or pulls the cluster's image afresh, and brings it to every host. It gets the name of the cluster's image only after its check. No container
 * stops here: the rolling change that follows does that.
 */
export function imageUpdate(work: BootstrapContext, {cluster, surveys, plan}: HostInspection): Action {
  const {image} = cluster;
  const fresh = `pgaf-update:${projectName(cluster.name)}`;
  const own = builtImageNamed(image);
  const hosts = hostsOf(cluster);
  const [first = ''] = hosts;
  const docker = (host: string) => dockerOn(dockerByHost(work.configuration), host);
  const surveyOf = (host: string) => surveys.find(each => each.host === host);
  const command = (host: string, title: string, ...words: readonly string[]): BootstrapStep => ({
    ...{kind: 'command', host, title},
    argv: [...docker(host), ...words],
  });
  const stepsOf = (planned: readonly BootstrapStep[]) => actionSteps(cluster, planned, work).slice(0, -1);
  let message = '';

  async function ask(words: readonly string[], signal: AbortSignal): Promise<Outcome<string>> {
    const ran = await work.adapters.host(first)?.run([...docker(first), ...words], {deadlineMs: 60_000, signal});
    if (ran === undefined || !ran.ok) return ran ?? bad('configuration', `host ${first} is not in the configuration`);
    const {exitCode, stdout, stderr} = ran.value;
    return exitCode === 0
      ? good(stdout)
      : {ok: false, problem: dockerProblem({exitCode, stderr, host: first, docker: docker(first)})};
  }

  /** Two builds never have the same layers, so those count as equal if they have the same packages. */
  async function compare({signal, note}: StepTools): Promise<Outcome<readonly Step[]>> {
    const packagesOf = (name: string) => ask(dockerRun([], name, ['sh', '-c', packagesScript]), signal);
    const [before, after, identity] = await Promise.all([
      packagesOf(image),
      packagesOf(fresh),
      ask(imageIdentityWords(fresh), signal),
    ]);
    if (!before.ok) return before;
    if (!after.ok) return after;
    if (!identity.ok) return identity;
    const present = surveyOf(first)?.image?.content;
    const changes = packageChanges(before.value, after.value);
    const isNew = own === undefined ? parseImageIdentity(identity.value).content !== present : changes.count > 0;
    message = isNew ? `${image} is new: ${changes.words}` : `nothing is new in ${image}: ${changes.words}`;
    note(message);
    // An earlier run may have been interrupted before every host had its image.
    const behind = hosts.filter(host => isNew || surveyOf(host)?.image?.content !== present);
    const others = behind.filter(host => host !== first);
    const removal = (host: string) => command(host, `remove the name ${fresh}`, 'image', 'rm', fresh);
    return good(
      stepsOf([
        // The containerd store deletes an image whose only name `docker load` gives to another one.
        ...(isNew ? [] : others.flatMap(keepFormer)),
        ...others.map((host): BootstrapStep => ({kind: 'image', host, from: first, image: isNew ? fresh : image})),
        ...(isNew
          ? behind.flatMap(host => [
              ...keepFormer(host),
              command(host, `give it the name ${image}`, 'tag', fresh, image),
              removal(host),
            ])
          : [removal(first)]),
      ]),
    );
  }

  /** The image of the update before loses its name first, so that Docker deletes it. */
  function keepFormer(host: string): readonly BootstrapStep[] {
    const [id] = renewals.flatMap(each =>
      each.host === host ? (surveyOf(host)?.containers.get(each.container)?.imageId ?? []) : [],
    );
    if (id === undefined) return [];
    const script = 'id=$1 name=$2; shift 2; "$@" image rm "$name" >/dev/null 2>&1; "$@" tag "$id" "$name"';
    const former = formerImage(cluster.name);
    return [
      {
        kind: 'command',
        host,
        title: `keep the old image as ${former}`,
        argv: ['sh', '-c', script, 'keep', id, former, ...docker(host)],
      },
    ];
  }

  const renewals = [cluster.monitor, ...cluster.nodes].flatMap(({host, container}): readonly ContainerRecreation[] => {
    const id = surveyOf(host)?.containers.get(container)?.id;
    return id === undefined ? [] : [{host, container, id, reason: 'the image is new', isForImage: true}];
  });
  const rolling = rollingChange(cluster, renewals, surveys);
  const fetch: readonly BootstrapStep[] =
    own === undefined
      ? [
          {kind: 'pull', host: first, image, argv: [...docker(first), 'pull', image]},
          command(first, `call it ${fresh}`, 'tag', image, fresh),
          command(first, `leave ${image} as it was until the check`, 'tag', surveyOf(first)?.image?.id ?? fresh, image),
        ]
      : [
          {
            kind: 'build',
            host: first,
            image,
            input: dockerfileOf(own),
            argv: [...docker(first), ...buildWords({...own, name: fresh}, cluster.settings.locale)],
          },
        ];
  const steps: readonly Step[] = [
    ...stepsOf([
      ...fetch,
      {
        kind: 'check-image',
        host: first,
        needs: imageNeeds(cluster, surveys),
        argv: imageSurveyCommand(docker(first), fresh),
      },
    ]),
    {kind: 'function', host: first, title: 'compare it with the present image', work: compare},
  ];
  return bootstrapAction(
    {
      id: 'bootstrap-update',
      usage: 'update',
      title: 'New image',
      help: 'build or pull the image afresh',
      tier: 'service',
    },
    {
      available: rolling.available,
      // Nobody waits for a build that the checks of the next part would refuse.
      preflight: rolling.preflight,
      plan: situation => ({
        ...stepwisePlan(situation, cluster.name, steps),
        meaning: [
          `${own === undefined ? 'pulls' : 'builds'} ${image} afresh on ${first}, and shows what is new${plan.renewals.length === 0 ? '; if nothing is, nothing restarts' : ''}`,
          ...rolling.plan(situation).meaning,
          'a standby that does not start with the new image gets its old one back',
        ],
      }),
      done: () => message,
    },
  );
}
