/**
 * disruptionsAllowed of PodDisruptionBudgets (pkg/controller/disruption), computed when somebody asks instead of by
 * a controller: the scheduler's preemption, the eviction API and node autoscalers do.
 */
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.js";
import type { DisruptionBudget } from "../../policies/framework/types.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { CountedBudget } from "./budget-counts.js";
import { isTerminating } from "./pods.js";

const NONE_DISRUPTED: ReadonlySet<string> = new Set();

/** The budgets as they stand, in order of ids. */
export function disruptionBudgets(store: ClusterStore): DisruptionBudget[] {
  return store.budgetCounts.all().map((budget) => {
    const { namespace, matches } = budget;
    const disruptionsAllowed = allowedBy(standingOf(store, budget));
    return { namespace, matches, disruptionsAllowed, disruptedPods: NONE_DISRUPTED };
  });
}

/**
 * What the eviction API says (pkg/registry/core/pod/storage/eviction.go): a pod that does not run yet or no more is not asked
 * for; one that runs and is not ready may go while all that the budget wants are healthy, or always where it says so; two
 * budgets for one pod are an error.
 */
export function mayEvict(store: ClusterStore, pod: PodRecord): boolean {
  if (pod.phase !== "Running" || isTerminating(pod)) return true;
  const own = store.budgetCounts.of(pod);
  const [first] = own;
  if (first === undefined) return true;
  if (own.length > 1) return false;
  if (!pod.ready && first.record.unhealthyPodEvictionPolicy === "AlwaysAllow") return true;
  const standing = standingOf(store, first);
  const { healthy, desired } = standing;
  return allowedBy(standing) > 0 || (!pod.ready && healthy >= desired && desired > 0);
}

/** Ready pods that no drain would get rid of as things stand, since their budgets allow no disruption. */
export function keptByBudgets(store: ClusterStore): PodRecord[] {
  const { budgetCounts } = store;
  const closed = new Set(budgetCounts.all().filter((budget) => allowedBy(standingOf(store, budget)) === 0));
  if (closed.size === 0) return [];
  const isKept = (pod: PodRecord): boolean => budgetCounts.of(pod).some((budget) => closed.has(budget));
  return [...store.livePods].filter(
    (pod) => pod.ready && !isTerminating(pod) && pod.owner.kind !== "DaemonSet" && isKept(pod),
  );
}

/** A budget's status. */
interface Standing {
  readonly healthy: number;
  readonly desired: number;
  readonly expected: number;
}

function allowedBy({ healthy, desired, expected }: Standing): number {
  return expected > 0 ? Math.max(0, healthy - desired) : 0;
}

function standingOf(store: ClusterStore, budget: Readonly<CountedBudget>): Standing {
  const { healthy } = budget;
  const { minAvailable, maxUnavailable } = budget.record;
  if (maxUnavailable !== undefined) {
    const expected = expectedPods(store, budget);
    const desired = Math.max(0, expected - resolveIntOrPercent(maxUnavailable, expected, "up"));
    return { healthy, desired, expected };
  }
  if (minAvailable === undefined) return { healthy, desired: 0, expected: 0 };
  if ("absolute" in minAvailable)
    return { healthy, desired: minAvailable.absolute, expected: budget.unended };
  const expected = expectedPods(store, budget);
  return { healthy, desired: resolveIntOrPercent(minAvailable, expected, "up"), expected };
}

/** The sum of the sizes of the pods' owners that have one (Deployment, ReplicaSet, StatefulSet). */
function expectedPods(
  store: ClusterStore,
  { ofReplicaSets, ofStatefulSets }: Readonly<CountedBudget>,
): number {
  let sum = 0;
  for (const id of ofStatefulSets.keys()) sum += store.statefulSet(id).replicas;
  const deployments = new Set<number>();
  for (const id of ofReplicaSets.keys()) {
    const { deployment, replicas } = store.replicaSet(id);
    if (deployment < 0) sum += replicas;
    else deployments.add(deployment);
  }
  for (const id of deployments) sum += store.deployment(id).replicas;
  return sum;
}
