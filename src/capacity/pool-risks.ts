/** Challenges a plan for several pools. As in assessment/plan/excuses.ts, it may keep a weakness of today that nodes do not cure. */

import type { Risk, SubjectMiss } from "../assessment/challenge/risks.js";
import { ampleCounts } from "../assessment/plan/excuses.js";
import { decidingMisses } from "../assessment/plan/judge.js";
import { qualifiedName } from "../base/metrics/subject.js";
import { BadInput } from "../experiments/input/bad-input.js";
import type { Counts } from "../placement/pools/counts.js";
import { objectiveKey } from "../scenario/objectives.js";
import { type PlannedCounts, type PlanPromise, plannedPools } from "./planned.js";
import {
  type ChallengeContext,
  challengePlanned,
  type PlanRisks,
  REFUTED_TEXT,
  refutingRisks,
} from "./risks.js";
import type { PlanSetup } from "./setup.js";
import { sizingOf } from "./sizing.js";
import type { Proof } from "./verifier.js";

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
  const isSetAside = ({ objective, of }: SubjectMiss): boolean =>
    objective !== undefined &&
    setAside.some(
      (one) => objectiveKey(one.objective) === objectiveKey(objective) && !one.metBy.includes(of),
    );
  const missedIn = (risk: Risk): string[] => missKeys([risk], (miss) => !isSetAside(miss));
  if (found.risks.flatMap(missedIn).length === 0) return { ...found, inNewCluster: "met" };

  const curedOn = async (nodes: Counts, resize = promise.resize): Promise<readonly Risk[]> => {
    try {
      const others = missKeys(await refutingRisks(await fileOf(nodes, resize), context));
      return found.risks.filter((risk) => missedIn(risk).some((key) => !others.includes(key)));
    } catch (error) {
      if (error instanceof BadInput) return found.risks;
      throw error;
    }
  };
  const needMoreNodes = (await curedOn(ampleCounts(task, counts))).map(({ of }) => qualifiedName(of));
  if (needMoreNodes.length > 0) return { ...found, needMoreNodes };
  const fresh = await curedOn(task.now, sizingOf(model.objects, policy.profiles, {}).applyTo);
  return { ...found, inNewCluster: fresh.length === 0 ? "missedAsToday" : "missed" };
}

/** The failure is no part of a key, because the placement decides which loss does the harm. */
function missKeys(risks: readonly Risk[], isWanted: (miss: SubjectMiss) => boolean = () => true): string[] {
  return risks.flatMap((risk) =>
    decidingMisses(risk)
      .filter(isWanted)
      .map(({ of, objective }) => (objective ? `${of} ${objectiveKey(objective)}` : risk.of)),
  );
}
