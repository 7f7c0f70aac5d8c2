/**
 * Decides whether the challenge refutes a plan's nodes, although they have passed their trials.
 *
 * A risk refutes the nodes only if `seatrial run --each-failure` would fail for it. That takes a placement which a new cluster
 * can get, and a miss that one run decides. Any other risk gives a WARN.
 *
 * A plan for several pools may also keep a weakness that today's cluster has, as it may keep an outage (excuses.ts). For
 * example, a new cluster on the planned nodes can have both replicas of `web` in one centre, because nothing spreads them:
 * 1. If twice the nodes avoid that miss, the nodes are refuted, and the search adds some for `web`.
 * 2. Otherwise, if today's nodes avoid it, the plan has made things worse, and is refuted too.
 * 3. Otherwise the miss is `missedAsToday`. No number of nodes helps, so the plan stands, with a WARN for the risk.
 */

import { qualifiedName } from "../../base/metrics/subject.ts";
import { objectiveKey } from "../../scenario/objectives.ts";
import { decidingMisses, type PlacementFindings, type Risk, type SubjectMiss } from "../challenge/risks.ts";
import type { SetAside } from "./loss.ts";

export interface PlanChallenge extends PlacementFindings {
  /** Whether the nodes meet their objectives and requirements on the placements of a new cluster. */
  readonly inNewCluster: "met" | "missed" | "missedAsToday";
  /** The workloads whose misses twice the nodes do not have. Only a plan of several pools sets it. */
  readonly needMoreNodes?: readonly string[];
}

/** Each function returns the risks of other nodes, or undefined if the scenario is not valid with those. */
export interface OtherNodes {
  readonly ample: () => Promise<readonly Risk[] | undefined>;
  readonly today: () => Promise<readonly Risk[] | undefined>;
}

/** Whether a placement makes the plan fail. */
export function isRefuted({ placements }: { readonly placements?: PlanChallenge | undefined }): boolean {
  return placements?.inNewCluster === "missed";
}

/** The conclusion for one pool or a design, which have no excuses. */
export function resultInNewCluster(risks: readonly Risk[]): PlanChallenge["inNewCluster"] {
  return risks.some((risk) => decidingMisses(risk).length > 0) ? "missed" : "met";
}

/** The conclusion for several pools. It does not count the objectives that the plan has set aside. */
export async function concludeForPools(
  risks: readonly Risk[],
  setAside: readonly SetAside[],
  otherNodes: OtherNodes,
): Promise<Pick<PlanChallenge, "inNewCluster" | "needMoreNodes">> {
  const countedKeysOf = (risk: Risk): string[] =>
    decidingMisses(risk)
      .filter((miss) => !isSetAside(miss, setAside))
      .map((miss) => missKey(miss, risk));
  if (risks.flatMap(countedKeysOf).length === 0) return { inNewCluster: "met" };

  const avoidedBy = (otherRisks: readonly Risk[] | undefined): readonly Risk[] => {
    // Nodes that cannot be simulated excuse nothing.
    if (otherRisks === undefined) return risks;
    const remaining = otherRisks.flatMap((risk) => decidingMisses(risk).map((miss) => missKey(miss, risk)));
    return risks.filter((risk) => countedKeysOf(risk).some((key) => !remaining.includes(key)));
  };
  const needMoreNodes = avoidedBy(await otherNodes.ample()).map(({ of }) => qualifiedName(of));
  if (needMoreNodes.length > 0) return { inNewCluster: "missed", needMoreNodes };
  return { inNewCluster: avoidedBy(await otherNodes.today()).length > 0 ? "missed" : "missedAsToday" };
}

function isSetAside({ objective, of }: SubjectMiss, setAside: readonly SetAside[]): boolean {
  if (objective === undefined) return false;
  return setAside.some(
    (entry) => objectiveKey(entry.objective) === objectiveKey(objective) && !entry.metBy.includes(of),
  );
}

/** The failure is no part of a key, because the placement decides which loss does the harm. */
function missKey({ of, objective }: SubjectMiss, risk: Risk): string {
  return objective ? `${of} ${objectiveKey(objective)}` : risk.of;
}
