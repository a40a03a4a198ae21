import {imageSource} from '../../checks/image-source.ts';
import {imageNeeds} from '../../checks/software-check.ts';
import {buildWords, dockerfileOf} from '../../files/built-image.ts';
import {type DesiredCluster, hostsOf} from '../../files/desired-cluster.ts';
import type {HostSurvey} from '../../survey/host/facts.ts';
import {imageSurveyCommand} from '../../survey/image/software.ts';
import type {BootstrapStep} from '../step.ts';

/** The steps that bring the image to the hosts that lack it. It is pulled or built, checked, and then copied to the others. */
export function imageSteps(
  cluster: DesiredCluster,
  surveys: readonly HostSurvey[],
  docker: (host: string) => readonly string[],
): readonly BootstrapStep[] {
  const {image} = cluster;
  const ways = hostsOf(cluster).flatMap(host => {
    const survey = surveys.find(each => each.host === host);
    return survey === undefined ? [] : [{host, source: imageSource(image, survey, surveys)}];
  });
  const first = ways.flatMap(({host, source}): readonly BootstrapStep[] => {
    if (source.kind === 'registry') return [{kind: 'pull', host, image, argv: [...docker(host), 'pull', image]}];
    if (source.kind === 'here') return [{kind: 'own-image', host, image}];
    if (source.kind !== 'build') return [];
    return [
      {
        kind: 'build',
        host,
        image,
        argv: [...docker(host), ...buildWords(source.own, cluster.settings.locale)],
        input: dockerfileOf(source.own),
      },
    ];
  });
  return [
    ...first,
    ...first.slice(0, 1).map(
      ({host}): BootstrapStep => ({
        kind: 'check-image',
        host,
        needs: imageNeeds(cluster, surveys),
        argv: imageSurveyCommand(docker(host), image, cluster.settings.parameters),
      }),
    ),
    ...ways.flatMap(({host, source}): readonly BootstrapStep[] =>
      source.kind === 'host' ? [{kind: 'image', host, from: source.from.host, image}] : [],
    ),
  ];
}
