/**
 * Keeps the samples of a comparison's policies for the searches under other losses (other-losses.ts).
 *
 * A sample is a placement before the failure, so it does not depend on which failure follows. For example, a policy is first
 * challenged under the loss of centre a, and then under the loss of each centre. Both searches screen the same samples.
 */

import { isDeepEqual } from "../../base/units/plain-data.ts";
import type { LostNodes, SamplingResult, SamplingTask } from "../../placement/sampling/task.ts";

interface KeptSampling {
  readonly task: SamplingTask;
  readonly results: readonly SamplingResult[];
}

export class KeptSamples {
  readonly #kept: KeptSampling[] = [];

  /** Calls `sample` unless earlier results serve the task. Further shortages in them change no search. */
  async resultsOf(
    task: SamplingTask,
    jobCount: number,
    sample: () => Promise<SamplingResult[]>,
  ): Promise<SamplingResult[]> {
    const known = this.#kept.find((kept) => kept.results.length >= jobCount && serves(kept.task, task));
    if (known !== undefined) return known.results.slice(0, jobCount);
    const results = await sample();
    this.#kept.push({ task, results });
    return results;
  }
}

function serves(kept: SamplingTask, wanted: SamplingTask): boolean {
  const [keptShortages, wantedShortages] = [kept.from?.shortages, wanted.from?.shortages];
  return (
    isDeepEqual(beforeFailure(kept), beforeFailure(wanted)) &&
    includes(keptShortages?.inNewCluster, wantedShortages?.inNewCluster) &&
    includes(keptShortages?.afterHistory, wantedShortages?.afterHistory)
  );
}

/** The policy comes first, because it tells most tasks apart at once. */
function beforeFailure({ policy, model, from, ...task }: SamplingTask): unknown[] {
  return [policy, task, { ...model, failures: [] }, from && { ...from, shortages: undefined }];
}

function includes(kept: LostNodes = new Map(), wanted: LostNodes = new Map()): boolean {
  return [...wanted].every(([topologyKey, nodes]) =>
    [...nodes].every((node) => kept.get(topologyKey)?.has(node)),
  );
}
