import {bad, good, type Outcome, type Problem} from '../../cluster/problem.ts';
import type {MonitorReading} from '../../cluster/snapshot.ts';
import {routerContainer} from '../../config/router-settings.ts';
import {execTarget} from '../../docker/container-command.ts';
import {type Proof, proofRefusalIn, provenCommand} from '../../docker/proven-command.ts';
import {couldNotReadConfiguration, readingTries} from '../../docker/unread-configuration.ts';
import type {CommandResult, HostConnection} from '../../ssh/host-connection.ts';
import {shownCommand} from '../../ssh/quote.ts';
import {imageMistake} from '../checks/software-check.ts';
import {databaseScript} from '../files/application.ts';
import {usualLocale} from '../files/compose-file.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import {passwordFile} from '../files/password-file.ts';
import {scramVerifier, secretsFile} from '../files/secrets.ts';
import type {BootstrapPlan} from '../plan/plan.ts';
import {type BootstrapStep, titleOf} from '../plan/step.ts';
import {argvOf} from '../plan/step-argv.ts';
import {surveySoftware} from '../survey/image/software.ts';
import {nodeOf, notServing, serves} from '../survey/membership.ts';
import {type ApplyAdapters, resumes} from './adapters.ts';
import {progressWords} from './base-backups.ts';
import {buildImage} from './build-image.ts';
import {containerTroubles} from './container-trouble.ts';
import {followCopies} from './follow-copies.ts';
import {handImageOn, imageOn} from './hand-image-on.ts';
import {pullImage} from './pull-image.ts';
import {restoreBackup} from './restore-adapters.ts';
import {interrupted, lostHost, waitForCluster} from './until.ts';

const fileDeadlineMs = 30_000;
const startDeadlineMs = 300_000;
const monitorDeadlineMs = 120_000;
/** How long to wait for a node to come up. A first node may have data to recover. */
const nodeDeadlineMs = 3_600_000;
/** The deadline for the nodes to settle. It counts from the last progress, because a base backup can take any time. */
const settleDeadlineMs = 300_000;

/** Runs the steps of a plan in order, and stops at the first failure. A new plan then resumes at the failed step. */
export async function applyPlan(
  cluster: DesiredCluster,
  plan: BootstrapPlan,
  adapters: ApplyAdapters,
): Promise<Outcome<void>> {
  const copies = followCopies(cluster, adapters);
  try {
    for (const step of plan.steps) {
      if (adapters.signal.aborted) return interrupted();
      adapters.say(titleOf(step));
      adapters.note(step, 'running');
      const outcome = await applyStep(cluster, step, adapters);
      adapters.note(step, outcome.ok ? 'succeeded' : 'failed');
      if (!outcome.ok) return {ok: false, problem: await causeOf(outcome.problem, step, cluster, adapters)};
    }
    const what = 'there is one primary and every other node is its secondary';
    return await waitForCluster(
      cluster,
      {what, deadlineMs: settleDeadlineMs, missing: reading => notServing(cluster, reading), copies},
      adapters,
    );
  } finally {
    copies.stop();
  }
}

/** Adds the cause to the problem of a failed step: an unreachable host, or the log of the container in which the command should have run. */
async function causeOf(
  problem: Problem,
  step: BootstrapStep,
  {name, monitor, nodes}: DesiredCluster,
  adapters: ApplyAdapters,
): Promise<Problem> {
  const [lost] = lostHost(step.host, adapters);
  if (lost !== undefined) return lost;
  const places = [monitor, ...nodes, {host: step.host, container: routerContainer({name})}];
  const target = execTarget(
    argvOf(step, adapters.docker),
    places.map(({container}) => container),
  );
  const inside = places.find(({container}) => container === target);
  const trouble = inside && (await containerTroubles(adapters)(inside));
  const message = trouble === undefined ? problem.message : `${problem.message}; ${trouble.words}`;
  return {...problem, message, remedy: problem.remedy ?? resumes};
}

async function applyStep(
  cluster: DesiredCluster,
  step: BootstrapStep,
  adapters: ApplyAdapters,
): Promise<Outcome<void>> {
  const host = adapters.host(step.host);
  if (host === undefined) return bad('configuration', `host ${step.host} is not in the configuration`);
  if (step.kind === 'image') return takeImage(step, host, adapters);
  if (step.kind === 'own-image') return takeOwnImage(step, host, adapters);
  if (step.kind === 'pull') return pullImage(host, step, sayImage(step.image, adapters), adapters.signal);
  if (step.kind === 'build') return buildImage(step, host, adapters);
  if (step.kind === 'check-image') return checkImage(step, host);
  if (step.kind === 'restore') return restoreBackup(step, host, adapters);
  const argv = argvOf(step, adapters.docker);
  if (step.kind === 'file' || step.kind === 'application') return writeFile(host, step.path, argv, step.content);
  if (step.kind === 'secrets') return writeFile(host, step.path, argv, secretsFile(step.secrets));
  if (step.kind === 'password') {
    const verifier = scramVerifier(step.password, adapters.random(16));
    return runOnHost(host, argv, settleDeadlineMs, `alter role ${step.role} password '${verifier}';\n`);
  }
  if (step.kind === 'pgpass') return runOnHost(host, argv, settleDeadlineMs, passwordFile(step.passwords));
  if (step.kind === 'database') {
    const verifier = scramVerifier(step.password, adapters.random(16));
    return runOnHost(
      host,
      argv,
      settleDeadlineMs,
      databaseScript(step.database, verifier, cluster.settings.locale ?? usualLocale),
    );
  }
  if (step.kind === 'server') return runOnHost(host, argv, settleDeadlineMs, step.input);
  if (step.kind === 'router') return runOnHost(host, argv, startDeadlineMs, step.secret);
  const proof = step.kind === 'command' ? step.proof : undefined;
  const ran = await runOnHost(
    host,
    argv,
    step.kind === 'container' ? startDeadlineMs : settleDeadlineMs,
    undefined,
    proof,
  );
  if (!ran.ok) return ran;
  if (step.kind === 'command')
    return step.serves === undefined ? ran : untilNode(cluster, step.serves, 'is up', adapters);
  if (step.kind !== 'container' || step.waitsFor === 'nothing') return ran;
  if (step.waitsFor !== 'monitor')
    return untilNode(cluster, step.container, step.waitsFor === 'primary' ? 'is up' : 'is registered', adapters);
  const missing = (reading: MonitorReading | undefined) => (reading === undefined ? [cluster.monitor] : []);
  return waitForCluster(cluster, {what: 'the monitor answers', deadlineMs: monitorDeadlineMs, missing}, adapters);
}

/** Waits for a node. With bridge networking the monitor may not be allowed to check the node's health yet, so registration is enough. */
function untilNode(
  cluster: DesiredCluster,
  container: string,
  goal: 'is up' | 'is registered',
  adapters: ApplyAdapters,
): Promise<Outcome<void>> {
  const missing = (reading: MonitorReading | undefined) => {
    const node = nodeOf(reading, container);
    const isThere = goal === 'is up' && cluster.settings.network === 'host' ? serves(node) : node !== undefined;
    return isThere ? [] : cluster.nodes.filter(each => each.container === container);
  };
  return waitForCluster(cluster, {what: `${container} ${goal}`, deadlineMs: nodeDeadlineMs, missing}, adapters);
}

async function checkImage(
  {argv, needs}: BootstrapStep & {kind: 'check-image'},
  host: HostConnection,
): Promise<Outcome<void>> {
  const software = await surveySoftware(argv, (words, deadlineMs = fileDeadlineMs) => host.run(words, {deadlineMs}));
  if (!software.ok)
    return bad('command-failed', `sh cannot be started in the image ${needs.image}: ${software.problem.message}`);
  const mistake = imageMistake(software.value, needs);
  return mistake === undefined ? good(undefined) : bad('configuration', mistake.message, {remedy: mistake.remedy});
}

function takeImage(
  {from, image}: BootstrapStep & {kind: 'image'},
  to: HostConnection,
  adapters: ApplyAdapters,
): Promise<Outcome<void>> {
  const source = adapters.host(from);
  if (source === undefined) return Promise.resolve(bad('configuration', `host ${from} is not in the configuration`));
  const way = {from: imageOn(source, adapters.docker(from)), to: {host: to, docker: adapters.docker(to.name)}, image};
  return handImageOn(way, sayImage(image, adapters), adapters.signal);
}

function takeOwnImage(
  {image}: BootstrapStep & {kind: 'own-image'},
  to: HostConnection,
  adapters: ApplyAdapters,
): Promise<Outcome<void>> {
  const save = (name: string, signal: AbortSignal) => Promise.resolve(good(adapters.ownDocker.save(name, signal)));
  const way = {from: {name: 'this machine', save}, to: {host: to, docker: adapters.docker(to.name)}, image};
  return handImageOn(way, sayImage(image, adapters), adapters.signal);
}

/** Returns a callback that prints the progress of an image transfer. */
function sayImage(what: string, adapters: ApplyAdapters): (bytes: number, totalBytes?: number) => void {
  const began = adapters.now();
  return (bytes, totalBytes) => {
    const bytesPerSecond = (bytes * 1000) / Math.max(1, adapters.now() - began);
    const progress = {what, bytes, totalBytes, bytesPerSecond};
    adapters.say(`  ${progressWords(progress)}`, progress);
  };
}

/** Writes a file on a host atomically: first under a temporary name, then renamed. */
async function writeFile(
  host: HostConnection,
  path: string,
  argv: readonly string[],
  content: string,
): Promise<Outcome<void>> {
  const result = await host.run(argv, {deadlineMs: fileDeadlineMs, stdin: content});
  if (!result.ok) return result;
  const {exitCode, stderr} = result.value;
  return exitCode === 0
    ? good(undefined)
    : bad('command-failed', `${path} on ${host.name} cannot be written`, {
        remedy: 'choose a folder that this user may write: bootstrap.folder of the configuration',
        detail: stderr.trim(),
      });
}

async function runOnHost(
  host: HostConnection,
  argv: readonly string[],
  deadlineMs: number,
  stdin?: string,
  proof?: Proof,
): Promise<Outcome<void>> {
  const run = proof === undefined ? good(argv) : provenCommand(argv, proof);
  if (!run.ok) return run;
  const runOnce = () => host.run(run.value, {deadlineMs, ...(stdin === undefined ? {} : {stdin})});
  const readNothing = (each: Outcome<CommandResult>) =>
    each.ok && couldNotReadConfiguration(each.value.exitCode, each.value.stderr);
  let result = await runOnce();
  for (let tried = 1; readNothing(result) && tried < readingTries; tried++) result = await runOnce();
  if (!result.ok) return result;
  const {exitCode, stderr, stdout} = result.value;
  if (exitCode === 0) return good(undefined);
  const words =
    `${stderr}\n${stdout}`
      .trim()
      .split('\n')
      .findLast(line => line.trim() !== '') ?? '';
  const refusal = proof && proofRefusalIn(words, proof);
  if (refusal !== undefined) return bad('command-failed', `${refusal}; nothing was changed there`, {remedy: resumes});
  return bad(
    'command-failed',
    `\`${shownCommand(argv, 120)}\` on ${host.name} ended with status ${exitCode ?? '?'}: ${words.trim()}`,
    {
      remedy: `fix it there; ${resumes}`,
      detail: stderr.trim(),
    },
  );
}
