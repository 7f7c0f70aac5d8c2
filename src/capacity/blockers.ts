/** Finds what the last nodes of a plan are for: the pods that stay Pending on one node fewer, and their constraints. */
import type { ReasonCode } from "../base/metrics/pending-reasons.ts";
import { topControllers } from "../kube/rules/snapshot/workloads.ts";
import { subjectOf, workloadKindOfSubject } from "../kube/rules/workload-kinds.ts";
import { podKey } from "../placement/cluster.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { DemandClass } from "../placement/pools/demand.ts";
import type { PendingPod } from "../placement/pools/pending-pods.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import { constraintOf } from "../report/phrases/constraints.ts";
import { poolsFrom } from "./months/schedule.ts";
import type { Planner } from "./plan.ts";
import { groupsOf } from "./search/space.ts";

export interface Blocker {
  /** The workload, such as `deployment/shop/web`. */
  readonly of: string;
  /** With `size`, no node has a gap that is large enough. With `preemptible`, a DaemonSet's pod has lost its node. */
  readonly cause: "size" | "preemptible" | "spread" | "antiAffinity";
}

const CAUSES: Readonly<Partial<Record<ReasonCode, Blocker["cause"]>>> = {
  resource: "size",
  spread: "spread",
  antiAffinity: "antiAffinity",
  existingAntiAffinity: "antiAffinity",
};

/**
 * Each kind of node loses one, unless it has only the nodes in `owned`. A rule that closes most nodes to a pod leaves it
 * Pending for lack of resources on the others. Its size is therefore not blamed if the pods fit `withoutDearestRule`.
 */
export function blockersOf(
  planner: Planner,
  counts: Counts,
  owned: Counts,
  withoutDearestRule?: Planner,
): Blocker[] {
  const { space, cluster } = planner;
  const subjects = subjectsOfPods(cluster, counts);
  const pools = poolsFrom(planner, owned).map(({ name, min }) => ({ name, min, count: counts[name] ?? 0 }));
  const pending = groupsOf(space).flatMap((group): readonly PendingPod[] => {
    const own = pools.filter(({ min, count }, index) => group.includes(index) && count > min);
    // One of several equal zones can do with a node fewer by an accident.
    for (const { name, count } of own.sort((a, b) => b.count - a.count)) {
      const fewer = { ...counts, [name]: count - 1 };
      const { left } = planner.answer(fewer);
      if (left.length === 0) continue;
      return withoutDearestRule?.fits(fewer) ? left.filter((pod) => causeOf(pod) !== "size") : left;
    }
    return [];
  });
  const blockers = pending.flatMap((pendingPod): Blocker | Blocker[] => {
    const [{ pod }, cause] = [pendingPod, causeOf(pendingPod)];
    if (cause === undefined) return [];
    const owner = subjects.get(pod);
    // It can use only one node, so its size says nothing about the gaps.
    if (cause === "size" && owner !== undefined && workloadKindOfSubject(owner)?.size === "nodes")
      return { of: owner, cause: "preemptible" };
    const pods = cause === "size" ? [pod, ...atLeastAsLarge(pod, cluster)] : [pod];
    return pods.flatMap((one) => subjects.get(one) ?? []).map((of) => ({ of, cause }));
  });
  return [...new Map(blockers.map((one) => [`${one.of} ${one.cause}`, one])).values()];
}

function causeOf({ reasons }: PendingPod): Blocker["cause"] | undefined {
  const constraint = reasons && constraintOf(reasons);
  return constraint && CAUSES[constraint.code];
}

function subjectsOfPods({ parts }: PlanCluster, counts: Counts): Map<string, string> {
  return new Map(
    parts.flatMap((part) => {
      const { objects } = part.expand(counts);
      const controllerAbove = topControllers(objects);
      return objects.flatMap((pod) => {
        const controller = pod.kind === "Pod" && controllerAbove(pod);
        return controller ? [[podKey(pod), subjectOf(controller)] as const] : [];
      });
    }),
  );
}

/** These pods use the same nodes, and would be Pending in its place. */
function atLeastAsLarge(pod: string, { parts }: PlanCluster): string[] {
  return parts.flatMap((part) => {
    const { classes } = part.demand();
    const own = classes.find(({ pods }) => pods.includes(pod));
    const isLarger = ({ requests, slots }: DemandClass, than: DemandClass): boolean =>
      slots.every((count, index) => count === 0 || than.slots[index] !== 0) &&
      [...than.requests].every(([resource, amount]) => (requests.get(resource) ?? 0) >= amount);
    return classes.flatMap((other) => (own && isLarger(other, own) ? other.pods : []));
  });
}
