import { beforeAll } from "vitest";
import { HISTORIES } from "../../../src/placement/sampling/histories.ts";
import { Rehearsal } from "../../../src/placement/sampling/rehearsal.ts";
import { partly } from "../../hand-made.ts";

/** The samples with a higher index have the orders that are hard to pack, and are always taken. */
const RANDOM_SAMPLES = 100;

/** The sampler discards a rehearsal that is stuck. */
const SKIPPED = partly<Rehearsal>({ isStuck: true, started: { scalesUp: true, model: {} } });

/**
 * Lets the challenges of a test file, or of a `describe`, take only their first random samples: `inNewCluster` of a new
 * cluster, and `afterHistory` of each kind of history. Sampling takes about half the time of a small challenge, and
 * challenge.slow.test.ts, the answers and the laws about verdicts take all samples.
 */
export function limitSamples(inNewCluster: number, { afterHistory = 0 } = {}): void {
  const isSkipped = (seed = ""): boolean => {
    const [history = "", index] = seed.split("/");
    const count = history === "new" ? inNewCluster : afterHistory;
    return history in HISTORIES && Number(index) >= count && Number(index) < RANDOM_SAMPLES;
  };
  beforeAll(() => {
    // A spy would keep the cluster of each sample in memory.
    const [{ fork }, events] = [Rehearsal.prototype, { ...HISTORIES }];
    Rehearsal.prototype.fork = function (this: Rehearsal, variation, attempts) {
      return isSkipped(variation.seed) ? SKIPPED : fork.call(this, variation, attempts);
    };
    for (const [history, event] of Object.entries(events))
      Object.assign(HISTORIES, {
        [history]: (rehearsal: Rehearsal, index: number) => rehearsal === SKIPPED || event(rehearsal, index),
      });
    return () => {
      Rehearsal.prototype.fork = fork;
      Object.assign(HISTORIES, events);
    };
  });
}
