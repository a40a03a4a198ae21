import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, rmSync, utimesSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {type WorkNote, workNoteText} from '../../../source/cluster/readings/notes/work-note.ts';
import {holdWorkNoteScript, parseWorkNotes, readWorkNoteScript} from '../../../source/docker/machine/work-note.ts';
import {leftWork} from '../../snapshots/left-work.ts';

function emptyHost() {
  const home = mkdtempSync(join(tmpdir(), 'pgaf-note-'));
  onTestFinished(() => rmSync(home, {recursive: true}));
  const file = join(home, 'pgaf/orders/orders.work');
  const env = {PATH: process.env.PATH, HOME: home};
  return {
    file,
    read: () =>
      parseWorkNotes(execFileSync('sh', ['-c', readWorkNoteScript, 'pgaf', 'orders.work'], {env, encoding: 'utf8'})),
    async hold(note: WorkNote) {
      const holder = spawn('sh', ['-c', holdWorkNoteScript, 'note', file]);
      const closed = once(holder, 'close');
      const end = (rest = '') => {
        if (holder.stdin.writable) holder.stdin.end(rest);
        return closed;
      };
      onTestFinished(async () => void (await end()));
      holder.stdin.write(`${workNoteText(note)}\n\n`);
      await once(holder.stdout, 'data');
      return end;
    },
  };
}

test('a work note counts as running until its input ends, and a truncated line changes nothing', async () => {
  const [host, note] = [emptyHost(), leftWork({verb: 'restore', operand: "/a \\n 'b' %s $HOME"})];
  expect(host.read()).toBeNull();
  const end = await host.hold(note);
  expect(host.read()).toEqual({...note, isRunning: true});
  await end('{"format":1,"ver');
  expect(host.read()).toEqual(note);
});

test('a pgaf without a sign of life for a minute does not run, although sshd keeps its session', async () => {
  const host = emptyHost();
  await host.hold(leftWork());
  await expect
    .poll(() => {
      utimesSync(host.file, new Date(), new Date(Date.now() - 61_000));
      return host.read();
    })
    .toEqual(leftWork());
});

test('the late end of an earlier pgaf does not mark the note of the next one', async () => {
  const host = emptyHost();
  const endFirst = await host.hold(leftWork());
  await host.hold(leftWork({serial: 2}));
  await endFirst();
  expect(host.read()).toMatchObject({serial: 2, isRunning: true});
});
