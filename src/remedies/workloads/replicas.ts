/** Remedies that add pods. */
import { workloadSize } from "../../kube/rules/workload-kinds.ts";
import { votersOf } from "../manifests/replication.ts";
import type { Remedy } from "./remedy.ts";
import { scaleTo } from "./scaling.ts";

export const secondReplica: Remedy = (target) => scaleTo(target, 2);

/** A replicated application that cannot run two members goes straight to three. */
export const thirdReplica: Remedy = (target) => scaleTo(target, 3);

export const oneMoreReplica: Remedy = (target) => scaleTo(target, (workloadSize(target.workload) ?? 0) + 1);

export const oddMembers: Remedy = (target) => {
  const size = workloadSize(target.workload) ?? 0;
  return scaleTo(target, size + ((votersOf(target) ?? size) % 2 === 0 ? 1 : 2));
};
