import {expect, onTestFinished, test} from 'vitest';
import {connectCommand} from '../../source/commands/connect.ts';
import {connectPage} from '../../source/console/prompt/connect-page.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {collect} from '../../source/watch/collect.ts';
import {currentSituation} from '../../source/watch/situation.ts';
import {startEmbedded} from '../simulator/embedded/start-embedded.ts';

test('`pgaf connect` and `:connect` give the same URLs of a cluster that pgaf did not create', async () => {
  const {configuration, close} = await startEmbedded();
  onTestFinished(close);
  const written: string[] = [];
  const io = {
    stdout: (text: string) => void written.push(text),
    stderr: () => undefined,
    ask: askNobody,
    signal: new AbortController().signal,
    sleep: () => Promise.resolve(),
  };
  expect(await connectCommand(configuration, {json: true, showPassword: false, readOnly: true}, io)).toBe(0);
  const document = JSON.parse(written.join(''));
  expect(document).toMatchObject({
    writes: expect.stringMatching(
      /^postgresql:\/\/USER@(\S+:\d+,){2}\S+:\d+\/postgres\?target_session_attrs=read-write&/,
    ),
    data: [1, 2, 3].map(id => ({container: `pg_node${id}`, volume: `pg_node${id}_home`})),
    ...{user: null, variables: null, lastBackup: null},
  });

  const collector = collect(configuration, {now: Date.now, random: Math.random, ask: askNobody, readOnly: true});
  onTestFinished(collector.close);
  await collector.settled(60_000);
  const backup = {at: Date.now() - 7_200_000, place: '/backups/demo/yesterday'};
  const context = {
    ...{cluster: configuration, host: collector.host, now: Date.now},
    situation: currentSituation(configuration, collector),
    environment: {newestBackup: () => Promise.resolve(backup)},
  };
  const linesOf = async (answer: ReturnType<typeof connectPage>) => {
    const {ok, ...rest} = await answer;
    return ok && 'value' in rest ? (rest.value.page?.lines.join('\n') ?? '') : '';
  };
  const connection = await linesOf(connectPage(context));
  expect(connection).toMatch(/^Last backup +2 h ago, .* in \/backups\/demo\/yesterday$/m);
  expect(connection).toContain(document.writes);
  expect(connection).toContain(document.reads);
});
