import {mkdtemp, rm} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import path from 'node:path';
import type {AuthContext} from 'ssh2';
import {describe, expect, test} from 'vitest';
import type {InteractiveQuestion} from '../../../source/ssh/ask.ts';
import {closeAfterTest, firstResult, open, problemOfConnecting} from '../hosts.ts';
import {startServer} from '../ssh-server.ts';
import {newKey} from '../sshd.ts';

describe('passwords and prompts', () => {
  const only = (method: AuthContext['method'], accept: (context: AuthContext) => boolean) => (context: AuthContext) => {
    if (accept(context)) context.accept();
    else context.reject([method]);
  };
  const opensWith = (password: string) =>
    only('password', context => context.method === 'password' && context.password === password);

  test('a password is asked for, and not again for the next connection', async () => {
    const server = closeAfterTest(await startServer(opensWith('correct horse')));
    const asked: unknown[] = [];
    const password = async (...question: unknown[]) => {
      asked.push(question);
      return 'correct horse';
    };
    expect(await firstResult(open(server.settings, {password}))).toBeUndefined();
    expect(await firstResult(open(server.settings, {password}))).toBeUndefined();
    expect(asked).toEqual([['operator', `vm2 (127.0.0.1:${server.settings.port})`, false, []]]);
  });

  test('a wrong password is asked for again, three times in all, and then said to be refused', async () => {
    const server = closeAfterTest(await startServer(opensWith('correct horse')));
    const asked: boolean[] = [];
    const password = async (_user: string, _host: string, again: boolean) => {
      asked.push(again);
      return 'wrong';
    };
    const host = open(server.settings, {password});
    expect(await firstResult(host)).toMatchObject({
      kind: 'authentication',
      message: expect.stringContaining('tried password (refused); the server accepts password'),
    });
    expect(asked).toEqual([false, true, true]);
    expect(server.connections()).toBe(1);
  });

  test('nobody there to answer: no password is tried', async () => {
    const server = closeAfterTest(await startServer(opensWith('correct horse')));
    expect(await problemOfConnecting(server.settings)).toMatchObject({
      kind: 'authentication',
      remedy: expect.stringContaining('answer'),
    });
    expect(server.tried).toEqual(['none']);
  });

  test('nobody there to answer: a server that asks gets no wrong number of answers, at which sshd would hang up', async () => {
    let answered = 0;
    const server = closeAfterTest(
      await startServer(context => {
        if (context.method !== 'keyboard-interactive') return context.reject(['keyboard-interactive']);
        context.prompt([{prompt: 'Password: ', echo: false}], () => {
          answered += 1;
          context.reject(['keyboard-interactive']);
        });
      }),
    );
    expect(await problemOfConnecting(server.settings)).toMatchObject({
      kind: 'authentication',
      message: expect.stringContaining('keyboard-interactive (not answered)'),
      remedy: expect.stringContaining('answer'),
    });
    expect(answered).toBe(0);
  });

  test('questions of the server reach the person without control sequences', async () => {
    const server = closeAfterTest(
      await startServer(context => {
        if (context.method !== 'keyboard-interactive') return context.reject(['keyboard-interactive']);
        context.prompt(
          [
            {prompt: 'Code\u001b[2J: ', echo: true},
            {prompt: 'PIN: ', echo: false},
          ],
          'Second factor',
          'Look at\nyour token\u0007',
          answers => {
            if (answers[0] === '123' && answers[1] === '456') context.accept();
            else context.reject(['keyboard-interactive']);
          },
        );
      }),
    );
    const questions: InteractiveQuestion[] = [];
    const keyboardInteractive = async (question: InteractiveQuestion) => {
      questions.push(question);
      return ['123', '456'];
    };
    expect(await firstResult(open(server.settings, {keyboardInteractive}))).toBeUndefined();
    expect(questions).toEqual([
      {
        user: 'operator',
        host: `vm2 (127.0.0.1:${server.settings.port})`,
        title: 'Second factor',
        instructions: 'Look at\nyour token·',
        prompts: [
          {text: 'Code:', echo: true},
          {text: 'PIN:', echo: false},
        ],
      },
    ]);
  });

  test('a password that the server asks for as a prompt is remembered as well', async () => {
    const server = closeAfterTest(
      await startServer(context => {
        if (context.method !== 'keyboard-interactive') return context.reject(['keyboard-interactive']);
        context.prompt([{prompt: 'Password: ', echo: false}], answers =>
          answers[0] === 'correct horse' ? context.accept() : context.reject(['keyboard-interactive']),
        );
      }),
    );
    let asked = 0;
    const password = async () => {
      asked++;
      return 'correct horse';
    };
    expect(await firstResult(open(server.settings, {password}))).toBeUndefined();
    expect(await firstResult(open(server.settings, {password}))).toBeUndefined();
    expect(asked).toBe(1);
  });

  test('a second factor after a key is asked for', async () => {
    const directory = await mkdtemp(path.join(tmpdir(), 'pgaf-factor-'));
    closeAfterTest({close: () => rm(directory, {recursive: true})});
    const file = path.join(directory, 'id');
    await newKey(file, 'ed25519');
    let keyAccepted = false;
    const server = closeAfterTest(
      await startServer(context => {
        if (context.method === 'publickey') {
          // A request without a signature only asks whether the server would accept the key.
          if (context.signature === undefined) return context.accept();
          keyAccepted = true;
          return context.reject(['keyboard-interactive'], true);
        }
        if (context.method !== 'keyboard-interactive' || !keyAccepted) return context.reject(['publickey']);
        context.prompt([{prompt: 'Code: ', echo: true}], answers =>
          answers[0] === '123' ? context.accept() : context.reject(['keyboard-interactive']),
        );
      }),
    );
    const keyboardInteractive = async () => ['123'];
    expect(await firstResult(open({...server.settings, identityFiles: [file]}, {keyboardInteractive}))).toBeUndefined();
  });

  test('questions of several hosts come one after the other', async () => {
    const servers = await Promise.all([1, 2, 3].map(() => startServer(opensWith('correct horse'))));
    for (const server of servers) closeAfterTest(server);
    let open_ = 0;
    let most = 0;
    const password = async () => {
      most = Math.max(most, ++open_);
      await new Promise(setImmediate);
      open_--;
      return 'correct horse';
    };
    const results = servers.map(server => firstResult(open(server.settings, {password})));
    expect(await Promise.all(results)).toEqual([undefined, undefined, undefined]);
    expect(most).toBe(1);
  });
});
