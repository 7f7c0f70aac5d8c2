/** Challenges a plan for several pools. assessment/plan/refutation.ts decides what the risks mean for it. */

import type { Risk } from "../assessment/challenge/risks.ts";
import { ampleCounts } from "../assessment/plan/excuses.ts";
import { concludeForPools } from "../assessment/plan/refutation.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { type PlannedCounts, type PlanPromise, plannedPools } from "./planned.ts";
import {
  type ChallengeContext,
  challengePlanned,
  type PlanRisks,
  REFUTED_TEXT,
  refutingRisks,
} from "./risks.ts";
import type { PlanSetup } from "./setup.ts";
import { sizingOf } from "./sizing.ts";
import type { Proof } from "./verifier.ts";

/** Returns a failed proof if a new cluster on these nodes can miss what the plan promises. */
export type Refute = (counts: Counts, passed: Partial<PlannedCounts>) => Promise<Proof | undefined>;

export function refuterOf(promise: PlanSetup & PlanPromise, context: ChallengeContext): Refute {
  return async (counts, { setAside, excused = [] }) => {
    const found = await challengePools(promise, { counts, setAside, excused }, context);
    if (found?.inNewCluster !== "missed") return undefined;
    const { needMoreNodes: workloads } = found;
    const failed = { counts, lost: undefined, met: false, expected: true, replications: 1, left: [] };
    return { ...failed, detail: REFUTED_TEXT, ...(workloads ? { workloads } : { hopeless: REFUTED_TEXT }) };
  };
}

/** Returns undefined if the plan has simulated no loss, or is not to be challenged. */
export async function challengePools(
  promise: PlanSetup & PlanPromise,
  { counts, excused, setAside = [] }: PlannedCounts,
  context: ChallengeContext,
): Promise<PlanRisks | undefined> {
  const { cluster, model, policy, task, opened } = promise;
  if (excused === undefined || (cluster.survive.length === 0 && !opened.options.eachFailure))
    return undefined;
  // The objectives that are set aside stay in the file, so that those which a placement decides get their fix.
  const fileOf = (nodes: Counts, resize = promise.resize) =>
    plannedPools({ ...promise, resize }, { counts: nodes, excused }, context.folder.path);
  const found = await challengePlanned(await fileOf(counts), context);
  if (found === undefined) return undefined;
  const risksOn = async (nodes: Counts, resize = promise.resize): Promise<readonly Risk[] | undefined> => {
    try {
      return await refutingRisks(await fileOf(nodes, resize), context);
    } catch (error) {
      if (error instanceof BadInput) return undefined;
      throw error;
    }
  };
  const conclusion = await concludeForPools(found.risks, setAside, {
    ample: () => risksOn(ampleCounts(task, counts)),
    today: () => risksOn(task.now, sizingOf(model.objects, policy.profiles, {}).applyTo),
  });
  return { ...found, ...conclusion };
}
