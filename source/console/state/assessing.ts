import {assess, assessInSteps} from '../../cluster/assess.ts';
import type {Assessment} from '../../cluster/assessment.ts';
import {latest} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';

/** A snapshot, and what it means at a moment. */
export type Assessed = {snapshot: Snapshot; assessment: Assessment; now: number};

type Assessing = {
  atOnce(urgent: boolean): void;
  /** Keys are answered between the steps. Returns nothing if the cluster is small: it is then assessed at once. */
  betweenKeys(urgent: boolean): Promise<void> | undefined;
  stop(): void;
};

/** The assessment of more nodes can take longer than a key may wait. */
const fewNodes = 24;

/** Assesses the newest snapshot and hands the result to `show`. An older result never follows a newer one. */
export function assessing(
  newest: () => Omit<Assessed, 'assessment'>,
  show: (assessed: Assessed, urgent: boolean) => void,
): Assessing {
  let started = 0;
  let shown = 0;
  let isStopped = false;

  const atOnce = ({snapshot, now}: Omit<Assessed, 'assessment'>, urgent: boolean): undefined => {
    shown = ++started;
    show({snapshot, now, assessment: assess(snapshot, now)}, urgent);
  };
  const inSteps = async ({snapshot, now}: Omit<Assessed, 'assessment'>, urgent: boolean) => {
    const own = ++started;
    const steps = assessInSteps(snapshot, now);
    let assessment: Assessment | undefined;
    // Keys also come before the first step, which follows a large read, and between the last step and the frame.
    for (;;) {
      await new Promise(resolve => setImmediate(resolve));
      if (isStopped || shown > own) return;
      if (assessment !== undefined) break;
      const step = steps.next();
      if (step.done === true) assessment = step.value;
    }
    shown = own;
    show({snapshot, now, assessment}, urgent);
  };
  return {
    atOnce: urgent => atOnce(newest(), urgent),
    betweenKeys(urgent) {
      const seen = newest();
      return isLarge(seen.snapshot) ? inSteps(seen, urgent) : atOnce(seen, urgent);
    },
    stop() {
      isStopped = true;
    },
  };
}

function isLarge({hosts, monitor}: Snapshot): boolean {
  return Math.max(hosts.length, latest(monitor)?.value.nodes.length ?? 0) > fewNodes;
}
